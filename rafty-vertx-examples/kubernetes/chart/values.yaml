# The objects are named after the release. After each "helm upgrade", run the script "roll" in this folder, or
# enable the hook.
# The values that are commented out show their defaults. Once you use one of them, an upgrade that omits it is rejected,
# except for confirm, enabled, and a memory below the default. Any other omitted value returns to its default.
# The chart compares an upgrade with the installed objects, and with the annotation rafty-vertx/upgrade-record of the
# StatefulSet.

# Required. An image like that of the starter project: it reads the RAFTY_* variables, serves the probes, runs as any
# user, and contains sh, the core utilities, grep, sed, tar and rafty.
image: ""
imagePullSecrets: []

# Before you lower this, remove the members with "rafty remove". Half as many, or fewer, also need confirm.replicas.
# replicas: 3

# After a change of web or clients, the Service keeps the old port too, until the first upgrade after the roll. The two
# cannot take each other's numbers in one step.
ports:
  # The application's own routes and the probes. Open to everyone. With 0, the probes use the port for clients.
  web: 8080
  # Open to the other servers. You cannot change it after the installation.
  servers: 8081
  # The routes for operators and Java clients, and the metrics. Open to pods with the label RELEASE-client: "true".
  clients: 8082

# An upgrade cannot change these. For a larger size, see "Enlarge the volumes" in the manual.
storage:
  size: 4Gi
  # Empty for the default class.
  className: ""
  # Use ReadWriteOnce only if your storage has no CSI driver.
  accessMode: ReadWriteOncePod

# The request and the limit. The heap is half of it, and 2Gi holds 340 MiB of state in a Service.create.
# memory: 2Gi
cpu: 500m

# Required, unless insecure is true. The name of an existing Secret with the entry servers, which clients and operators
# then send too, or with the entries servers, clients and operators.
# authSecret: ""
# With true, only the entry servers is used. Helm recognizes a Secret that lacks the other two by itself, but only if it
# exists already, and never for "helm template" or Argo CD.
singleSecret: false
# With true, the entry roles of authSecret is the file of roles. See "Give callers roles" in the manual.
# roles: false
# With true, servers accept callers without the secret in the entry servers. See "Close an open cluster" in the manual.
insecure: false

# The name of an existing Secret with key.pem, cert.pem and ca.pem, or with tls.key, tls.crt and ca.crt.
# tlsSecret: ""
# The names of those entries, such as {key: tls.key, cert: tls.crt, ca: ca.crt}. Helm finds the standard names by itself,
# but only in a Secret that exists already, and never for "helm template" or Argo CD.
# tlsEntries: {}

# While fewer nodes than this are usable, no two pods share a node. Set it to 1 for a test cluster with one node.
minNodes: 3
# The same for zones. With 0, the pods are spread over zones only where possible, and servers are not told their zone.
# Servers read it from the pod's label topology.kubernetes.io/zone, which older versions of Kubernetes do not set.
minZones: 0

backup:
  # A cron schedule, such as "17 * * * *". Empty for no scheduled backups.
  # schedule: ""
  # The name of an existing PersistentVolumeClaim for the backups.
  claim: ""
  # How many backups to keep. With 0, none is ever deleted.
  keep: 0
  # A backup that takes longer is cancelled, so that it does not block the next ones.
  timeoutSeconds: 3600

# With true, new pods mount their volumes but start no server, so that you can run "rafty restore" or "rafty recover".
# maintenance: false
# With true, the web Service refuses connections, for example while you check a restored cluster.
# webClosed: false

# A Job that runs "roll" after each installation, upgrade and rollback, which fails if the pods do not become ready.
# Argo CD starts it only while all pods are ready and the backup's CronJob is healthy, even with the annotation
# ignore-healthcheck. That CronJob is Degraded from a failed scheduled backup until a backup succeeds. This was read in
# the source code of Argo CD 3.2 to 3.5, and was not run.
# hook:
#   enabled: false
#   # Required. An image that runs as any user, and contains kubectl, sh, the core utilities, grep and sed.
#   image: ""
#   # For all pods together. Helm's --timeout, 5m by default, must be at least a minute longer.
#   timeoutSeconds: 240
#   podAnnotations: {}

# These allow an upgrade that is otherwise rejected. Set them to the new value of replicas or clusterDomain.
# confirm:
#   replicas: 0
#   clusterDomain: ""

# How long a server may take to read its data and open its ports, before it is restarted.
startupSeconds: 1800
clusterDomain: cluster.local

# The options of all servers, as the JSON of RaftOptions, such as {eraseWithin: 1d, snapshots: {logBytes: 128MB}}.
# They become the variable RAFTY_OPTIONS. Null removes an option.
# Options that have their own variable, or that cannot hold for all pods, are rejected: witness, readReplica,
# security.clientHost and security.requireClientCertificates. The servers check the others when they start, so a
# misspelled name stops "roll" at the first pod.
# options: {}

# More variables for the servers, in the format of a container's "env". Backups and the hook do not get them.
# An entry replaces the chart's RAFTY_HOST, RAFTY_ZONE, RAFTY_SERVERS, RAFTY_CA, RAFTY_SECRET_FILE or TMPDIR, and may
# refer to the replaced value, as in $(TMPDIR)/app. The chart's other variables are rejected here.
env: []
# For the pods of the servers. Put a version such as 1.10 in quotes, or YAML reads it as 1.1.
podAnnotations: {}
# podLabels: {}
# For all objects and pods, except the servers' volume claims.
# commonLabels: {}
nodeSelector: {}
tolerations: []

# With true, pods do not ask for the user and group 10001, so that a platform such as OpenShift can assign the ids.
# assignedIds: false
# For all pods and their containers. Each field replaces that field of the chart's settings, which meet the Pod Security
# Standard "restricted". Null removes a field. Helm 4.2 ignores a null in the values.yaml of a parent chart, so pass it
# with --values or --set. An upgrade that changes the user without fsGroup is rejected.
# podSecurityContext: {}
# securityContext: {}
# An existing service account for the servers and the backups. The library itself needs no token.
# serviceAccountName: ""
# automountServiceAccountToken: false

# Only for the "condition" of a parent chart. This chart does not read it.
# enabled: true
