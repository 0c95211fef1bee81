# Three servers of the key-value example. src-docs/deployment.adoc says why each line is there.
# With keys in a Secret: sed 's/# with keys: //' rafty.yaml | kubectl apply -f -
apiVersion: v1
kind: Service
metadata:
  name: rafty
  labels: {app: rafty}
spec:
  # a name for each server, also before it is ready: servers that found a cluster must find each other first
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: rafty}
  ports:
    - {name: servers, port: 8081}
---
apiVersion: v1
kind: Service
metadata:
  name: rafty-client
  labels: {app: rafty}
spec:
  # for clients: any server that is ready
  selector: {app: rafty}
  ports:
    - {name: clients, port: 8080}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rafty
spec:
  # two of three are a majority
  maxUnavailable: 1
  selector:
    matchLabels: {app: rafty}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rafty
spec:
  # whoever reaches the port of servers can pass for one, unless there are keys or a secret
  podSelector:
    matchLabels: {app: rafty}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: rafty}
      ports:
        - {port: 8081}
    - from:
        - podSelector:
            matchLabels: {rafty-client: "true"}
      ports:
        - {port: 8080}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rafty
spec:
  serviceName: rafty
  replicas: 3
  # all at once: the first server alone would wait for the others, and never be ready
  podManagementPolicy: Parallel
  # a rolling update would delete a pod while another one is down: the script 'roll' beside this file evicts them
  updateStrategy:
    type: OnDelete
  # what a server has voted and acknowledged must outlive its pod
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: {app: rafty}
  template:
    metadata:
      labels: {app: rafty}
    spec:
      # longer than preStop, and a server takes to hand over and close
      terminationGracePeriodSeconds: 30
      # Kubernetes would set RAFTY_PORT and RAFTY_CLIENT_PORT for the two Services
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # or each mount would open the private files to the group
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # servers that share a machine are lost together
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app: rafty}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: rafty}
      containers:
        - name: rafty
          image: rafty-vertx-example:0.1.0-SNAPSHOT
          env:
            # the name of the pod is the id: it stays with the data
            - name: RAFTY_ID
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            # full names, which need no search: change cluster.local if your cluster has another domain
            - {name: DOMAIN, value: "rafty.$(NAMESPACE).svc.cluster.local"}
            - {name: RAFTY_ADDRESS, value: "$(RAFTY_ID).$(DOMAIN):8081"}
            - {name: RAFTY_PEERS, value: "rafty-0.$(DOMAIN):8081,rafty-1.$(DOMAIN):8081,rafty-2.$(DOMAIN):8081"}
            # clients and probes have no certificates, so their port asks for none
            - {name: RAFTY_CLIENT_PORT, value: "8080"}
            # with keys: - {name: RAFTY_TLS, value: /keys}
          ports:
            - {name: servers, containerPort: 8081}
            - {name: clients, containerPort: 8080}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: scratch, mountPath: /scratch}
            # with keys: - {name: keys, mountPath: /keys, readOnly: true}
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
          # reading a large log takes its time, and is being alive
          startupProbe:
            httpGet:
              path: /health/live
              port: clients
              # with keys: scheme: HTTPS
            periodSeconds: 2
            failureThreshold: 60
          # false only when a restart helps: not for want of a leader
          livenessProbe:
            httpGet:
              path: /health/live
              port: clients
              # with keys: scheme: HTTPS
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /health/ready
              port: clients
              # with keys: scheme: HTTPS
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
      volumes:
        # the only other place that is written to: what Vert.x unpacks
        - {name: scratch, emptyDir: {}}
        # with keys: - {name: keys, secret: {secretName: rafty-keys, defaultMode: 0440}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOncePod]
        resources:
          requests: {storage: 4Gi}
