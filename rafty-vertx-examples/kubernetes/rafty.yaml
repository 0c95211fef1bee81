# Three servers of the key-value example. Their 512Mi of memory is enough for about 19 MiB of keys and values.
# First create their secret:
#   openssl rand -hex 32 | kubectl create secret generic rafty-secret --from-file=servers=/dev/stdin
# With keys in a Secret: sed 's/# with keys: //' rafty.yaml | kubectl apply -f -
# The script 'generate' makes this file from the chart.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rafty
spec:
  podSelector:
    matchLabels: {app: "rafty"}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: "rafty"}
      ports:
        - {port: 8081}
    - from:
        - podSelector:
            matchLabels: {rafty-client: "true"}
        # for rafty in the pod of a server
        - podSelector:
            matchLabels: {app: "rafty"}
      ports:
        - {port: 8080}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rafty
spec:
  # safe for three or more servers, also while their number changes
  maxUnavailable: 1
  # or crashing pods could not be replaced by fixed ones
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: "rafty"}
---
apiVersion: v1
kind: Service
metadata:
  name: rafty
  labels: {"app": "rafty"}
spec:
  # a name for each server, also before it is ready: new servers must find each other first
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: "rafty"}
  ports:
    - {name: servers, port: 8081}
---
apiVersion: v1
kind: Service
metadata:
  name: rafty-client
  labels: {"app": "rafty"}
spec:
  # for clients: any server that is ready
  selector: {app: "rafty"}
  ports:
    # by name, because old and new pods may have different ports
    - {name: clients, port: 8080, targetPort: clients}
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
  # a rolling update would delete a pod while another one is down: the script 'roll' evicts them instead
  updateStrategy:
    type: OnDelete
  # a server's votes and acknowledged writes must outlive its pod
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: {app: "rafty"}
  template:
    metadata:
      labels: {"app": "rafty"}
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: scratch
    spec:
      # longer than preStop, plus the time to finish requests and periodic jobs, hand over and close
      terminationGracePeriodSeconds: 45
      # Kubernetes would set variables such as RAFTY_PORT for the Services
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      # servers that share a machine are lost together
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          # a tainted node would count as an empty one, and limit all others to one pod
          nodeTaintsPolicy: Honor
          # during a drain, a pod waits instead of giving a majority to one node
          minDomains: 3
          labelSelector:
            matchLabels: {app: "rafty"}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: "rafty"}
      containers:
        - name: rafty
          image: rafty-vertx-example:0.2.0-SNAPSHOT
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            # full names, which need no search: change cluster.local if your cluster has another domain
            - {name: DOMAIN, value: "rafty.$(NAMESPACE).svc.cluster.local"}
            # for the command rafty
            - {name: RAFTY_SERVERS, value: "rafty-0.$(DOMAIN):8080,rafty-1.$(DOMAIN):8080,rafty-2.$(DOMAIN):8080"}
            - {name: TMPDIR, value: /scratch}
            # with keys: - {name: RAFTY_CA, value: /keys/ca.pem}
            - {name: RAFTY_SECRET_FILE, value: /secrets/servers}
            # the name of the pod is the id: it stays with the data
            - name: RAFTY_ID
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - {name: RAFTY_ADDRESS, value: "$(RAFTY_ID).$(DOMAIN):8081"}
            - {name: RAFTY_PEERS, value: "rafty-0.$(DOMAIN):8081,rafty-1.$(DOMAIN):8081,rafty-2.$(DOMAIN):8081"}
            - {name: RAFTY_HOST, value: 0.0.0.0}
            - name: RAFTY_PORT
              value: "8081"
            - name: RAFTY_DATA
              value: /data
            # clients and probes have no certificates, so their port asks for none
            - {name: RAFTY_CLIENT_PORT, value: "8080"}
            # with keys: - {name: RAFTY_TLS, value: /keys}
            - {name: RAFTY_SERVER_SECRET_FILE, value: /secrets/servers}
          ports:
            - {name: servers, containerPort: 8081}
            - {name: clients, containerPort: 8080}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: scratch, mountPath: /scratch}
            # with keys: - {name: keys, mountPath: /keys, readOnly: true}
            - {name: secrets, mountPath: /secrets, readOnly: true}
          # the heap is half of the limit: see "Choose the heap size" in the manual
          resources:
            requests: {cpu: 500m, memory: 512Mi}
            limits: {memory: 512Mi}
          # requests still arrive until every proxy knows that the pod stops
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          # an application may open its port only after the server has read its data
          startupProbe:
            httpGet:
              path: /health/live
              port: clients
              # with keys: scheme: HTTPS
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 900
          # fails only when a restart helps, and not when there is no leader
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
        # for the temporary files of Vert.x, and for backups that rafty reads from or writes to a pipe
        - {name: scratch, emptyDir: {}}
        # with keys: - {name: keys, secret: {secretName: "rafty-keys", defaultMode: 0440}}
        - {name: secrets, secret: {secretName: "rafty-secret", defaultMode: 0440}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOncePod]
        resources:
          requests: {storage: 4Gi}
