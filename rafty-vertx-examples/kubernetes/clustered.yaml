# First create the secret of the nodes:
#   openssl rand -hex 32 | kubectl create secret generic greetings-secret --from-file=servers=/dev/stdin
apiVersion: v1
kind: ConfigMap
metadata:
  name: greetings
data:
  # expectedNodes is more than half of replicas, so that no number of locked-out new pods becomes ready
  # If you install this in several namespaces, give each its own clusterName: pods inherit each other's addresses.
  rafty-cluster.json: '{"clusterName": "greetings", "dns": "greetings-nodes", "expectedNodes": 2}'
---
apiVersion: v1
kind: Service
metadata:
  name: greetings-nodes
spec:
  # the addresses of all pods, also before they are ready: they must find each other first
  clusterIP: None
  publishNotReadyAddresses: true
  # every version: new pods that do not find the old ones form a second cluster
  selector: {app: greetings}
  ports:
    - {name: cluster, port: 7700}
---
apiVersion: v1
kind: Service
metadata:
  name: greetings
spec:
  selector: {app: greetings}
  ports:
    - {name: http, port: 8080}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: greetings
spec:
  replicas: 3
  # an old pod stops only after a new one has joined
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app: greetings}
  template:
    metadata:
      labels: {app: greetings}
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: scratch}
    spec:
      # more than preStop, undeploying and leaveTimeout together: a pod that is killed counts as dead
      terminationGracePeriodSeconds: 30
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      # pods that share a machine die together
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: {app: greetings}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: {app: greetings}
      containers:
        - name: greetings
          image: rafty-vertx-example:0.2.0-SNAPSHOT
          # without a shell, so that java itself gets SIGTERM. The image's Containerfile explains the options
          command: [java, "-XX:MaxRAMPercentage=50",
            "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+AlwaysActAsServerClassMachine",
            "-XX:+ExitOnOutOfMemoryError", "-XX:FreqInlineSize=50", "-Djava.io.tmpdir=/scratch",
            "-Drafty.cluster.config=/config/rafty-cluster.json", "@/app/lib.options",
            io.rafty.vertx.examples.cluster.ClusteredApplication]
          env:
            - {name: HTTP_HOST, value: 0.0.0.0}
            - {name: HTTP_PORT, value: "8080"}
            - {name: RAFTY_CLUSTER_SECURITY_SECRET_PATH, value: /secrets/servers}
            # To be able to declare nodes dead, create this Secret before an outage, and remove the comment sign:
            # - {name: OPERATOR_TOKEN, valueFrom: {secretKeyRef: {name: greetings, key: operator-token}}}
          ports:
            - {name: http, containerPort: 8080}
            - {name: cluster, containerPort: 7700}
          volumeMounts:
            - {name: config, mountPath: /config}
            - {name: scratch, mountPath: /scratch}
            - {name: secrets, mountPath: /secrets, readOnly: true}
          resources:
            requests: {cpu: 500m, memory: 512Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          # requests still arrive until every proxy knows that the pod stops
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          readinessProbe:
            httpGet: {path: /health/ready, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # no livenessProbe: a pod that is not ready may have the last copy of some data
      volumes:
        - {name: config, configMap: {name: greetings}}
        - {name: scratch, emptyDir: {}}
        - {name: secrets, secret: {secretName: greetings-secret, defaultMode: 0440}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: greetings
spec:
  maxUnavailable: 1
  # or a cluster without a majority would block every drain
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: greetings}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: greetings
spec:
  podSelector:
    matchLabels: {app: greetings}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: 8080}
    # only these pods reach the cluster manager, and the random port of the event bus, which the secret does not protect
    - from:
        - podSelector:
            matchLabels: {app: greetings}
