{{/* Rejects values that contradict each other. values.schema.json checks the single values. */}}
{{- define "rafty.check" }}
{{- $ports := .Values.ports }}
{{- if not .Values.image }}
{{- fail "image is not set: add --set image=NAME:TAG" }}
{{- end }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,44}$" .Release.Name) }}
{{- fail (printf "the release name '%s' cannot name the pods and Services: use at most 45 letters, digits and dashes, and begin with a letter" .Release.Name) }}
{{- end }}
{{- if ne 3 (list (int $ports.web) (int $ports.servers) (int $ports.clients) | uniq | len) }}
{{- fail (printf "ports.web, ports.servers and ports.clients are %v, %v and %v: choose three different ports, because only the first may be public" $ports.web $ports.servers $ports.clients) }}
{{- end }}
{{- if and .Values.authSecret (not $ports.web) }}
{{- fail "authSecret needs ports.web, because the probes cannot send a secret: serve them on a port of the application, or use tlsSecret alone" }}
{{- end }}
{{- if and .Values.backup.schedule (not .Values.backup.claim) }}
{{- fail "backup.schedule needs backup.claim: set it to the name of an existing PersistentVolumeClaim" }}
{{- end }}
{{- range .Values.env }}
{{- if regexMatch "^(RAFTY_(ID|ADDRESS|PEERS|DATA|PORT|CLIENT_PORT|WEB_PORT|TLS|SECRETS_FOLDER)|MAINTENANCE|DOMAIN|NAMESPACE)$" (toString .name) }}
{{- fail (printf "env sets %s, which the chart sets itself: remove it from env" .name) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "rafty.replicas" }}{{ .Values.replicas | default 3 }}{{ end }}

{{/* Begins each line that only TLS needs. Users of the plain manifest enable these lines with sed. */}}
{{- define "rafty.withKeys" }}{{ if not .Values.tlsSecret }}# with keys: {{ end }}{{ end }}

{{/* Takes the root and a port. Lists that port of every server. */}}
{{- define "rafty.addresses" }}
{{- $root := first . }}
{{- range $i := until (int (include "rafty.replicas" $root)) }}
{{- if $i }},{{ end }}{{ $root.Release.Name }}-{{ $i }}.$(DOMAIN):{{ last $ }}
{{- end }}
{{- end }}

{{/* The variables with which rafty reaches the servers. */}}
{{- define "rafty.toolEnv" -}}
- name: NAMESPACE
  valueFrom:
    fieldRef: {fieldPath: metadata.namespace}
# full names, which need no search: change {{ .Values.clusterDomain }} if your cluster has another domain
- {name: DOMAIN, value: "{{ .Release.Name }}.$(NAMESPACE).svc.{{ .Values.clusterDomain }}"}
# for the command rafty
- {name: RAFTY_SERVERS, value: "{{ include "rafty.addresses" (list . .Values.ports.clients) }}"}
- {name: TMPDIR, value: /scratch}
{{ include "rafty.withKeys" . }}- {name: RAFTY_CA, value: /keys/ca.pem}
{{- if .Values.authSecret }}
- {name: RAFTY_SECRET_FILE, value: /secrets/operators}
{{- end }}
{{- end }}

{{/* What the pods of servers and of backups have in common. */}}
{{- define "rafty.pod" -}}
# Kubernetes would set variables such as RAFTY_PORT for the Services
enableServiceLinks: false
automountServiceAccountToken: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # or each mount would open the private files to the group
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- range $name := list "imagePullSecrets" "nodeSelector" "tolerations" }}
{{- with get $.Values $name }}
{{ $name }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "rafty.container" -}}
image: {{ .Values.image }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "rafty.mounts" -}}
- {name: scratch, mountPath: /scratch}
{{ include "rafty.withKeys" . }}- {name: keys, mountPath: /keys, readOnly: true}
{{- if .Values.authSecret }}
- {name: secrets, mountPath: /secrets, readOnly: true}
{{- end }}
{{- end }}

{{/* Does nothing until the pod is deleted. A plain sleep would ignore SIGTERM as the first process. */}}
{{- define "rafty.idle" }}[sh, -c, "trap exit TERM; sleep 2147483647 & wait"]{{ end }}

{{/* Takes the root and a path. */}}
{{- define "rafty.probe" -}}
{{- $root := first . -}}
httpGet:
  path: {{ last . }}
  {{- if $root.Values.ports.web }}
  port: web
  {{- else }}
  port: clients
  {{ include "rafty.withKeys" $root }}scheme: HTTPS
  {{- end }}
{{- end }}
