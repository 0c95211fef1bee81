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
{{- if and .Values.backup.schedule (not .Values.backup.claim) }}
{{- fail "backup.schedule needs backup.claim: set it to the name of an existing PersistentVolumeClaim" }}
{{- end }}
{{- if and (.Values.hook).enabled (not .Values.hook.image) }}
{{- fail "hook.enabled needs hook.image: set it to an image with kubectl, sh, the core utilities, grep and sed" }}
{{- end }}
{{- range $value := list "commonLabels" "podLabels" }}
{{- if hasKey (get $.Values $value | default dict) "app" }}
{{- fail (printf "%s sets the label app, by which the Services and the disruption budget find the servers: use another label, such as app.kubernetes.io/name" $value) }}
{{- end }}
{{- end }}
{{- range .Values.env }}
{{- if regexMatch "^(RAFTY_(ID|ADDRESS|PEERS|DATA|PORT|CLIENT_PORT|WEB_PORT|TLS|SECRETS_FOLDER|SERVER_SECRET_FILE|ROLES_FILE|INSECURE)|MAINTENANCE|DOMAIN|NAMESPACE)$" (toString .name) }}
{{- fail (printf "env sets %s, which the chart sets itself: remove it from env" .name) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "rafty.replicas" }}{{ .Values.replicas | default 3 }}{{ end }}

{{- define "rafty.memory" }}{{ .Values.memory | default "2Gi" }}{{ end }}

{{/* Takes a quantity, and prints its bytes. Kubernetes rewrites quantities, such as 1.5Gi to 1536Mi. */}}
{{- define "rafty.bytes" }}
{{- $units := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 }}
{{- $number := regexFind "^[0-9.]+" (toString .) }}
{{- mulf $number (get $units (trimPrefix $number (toString .))) | ceil | int64 }}
{{- end }}

{{/* The default quota of the state, as StateQuotaSizes computes it for a heap of half the memory. */}}
{{- define "rafty.quotaMiB" }}
{{- $heap := div (include "rafty.memory" . | include "rafty.bytes") 2097152 }}
{{- max (div $heap 8) (sub (div $heap 2) 16) (sub (sub $heap (div $heap 4)) 256) }}
{{- end }}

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
- {name: RAFTY_SECRET_FILE, value: /secrets/{{ include "rafty.operatorEntry" . }}}
{{- end }}
{{- end }}

{{/*
Takes a map of defaults and a map of the user's settings. Prints the result as YAML. Null removes a default, but
Helm 4.2 drops the nulls in the values.yaml of a parent chart before they get here.
*/}}
{{- define "rafty.withDefaults" }}
{{- $result := first . }}
{{- range $name, $value := last . }}
{{- $_ := set $result $name $value }}
{{- if kindIs "invalid" $value }}
{{- $_ := unset $result $name }}
{{- end }}
{{- end }}
{{- toYaml $result }}
{{- end }}

{{/* Without OnRootMismatch, each mount would open the private files to the group. */}}
{{- define "rafty.podSecurityContext" }}
{{- $defaults := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- if not .Values.assignedIds }}
{{- $defaults = merge $defaults (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) }}
{{- end }}
{{- include "rafty.withDefaults" (list $defaults .Values.podSecurityContext) }}
{{- end }}

{{- define "rafty.securityContext" -}}
{{- $defaults := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
securityContext:
  {{- include "rafty.withDefaults" (list $defaults .Values.securityContext) | nindent 2 }}
{{- end }}

{{/* What all pods have in common, including the pod of the hook. */}}
{{- define "rafty.anyPod" -}}
securityContext:
  {{- include "rafty.podSecurityContext" . | nindent 2 }}
{{- range $name := list "imagePullSecrets" "nodeSelector" "tolerations" }}
{{- with get $.Values $name }}
{{ $name }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{/* What the pods of servers and of backups have in common. */}}
{{- define "rafty.pod" -}}
# Kubernetes would set variables such as RAFTY_PORT for the Services
enableServiceLinks: false
automountServiceAccountToken: {{ .Values.automountServiceAccountToken | default false }}
{{- with .Values.serviceAccountName }}
serviceAccountName: {{ quote . }}
{{- end }}
{{ include "rafty.anyPod" . }}
{{- end }}

{{- define "rafty.container" -}}
image: {{ .Values.image }}
{{ include "rafty.securityContext" . }}
{{- end }}

{{/* Prints "true" for a float of 2^53 or more, which cannot hold all digits of the number that the user wrote. */}}
{{- define "rafty.isRounded" }}
{{- if kindIs "float64" . }}
{{- if or (ge . 9007199254740992.0) (le . -9007199254740992.0) }}true{{ end }}
{{- end }}
{{- end }}

{{/* A label or an annotation as a quoted string. Helm reads numbers as floats, which "quote" gives an exponent. */}}
{{- define "rafty.text" }}
{{- if or (not (kindIs "float64" .)) (include "rafty.isRounded" .) }}
{{- quote . }}
{{- else }}
{{- toJson . | quote }}
{{- end }}
{{- end }}

{{/* Takes the root, an indentation, and any maps of labels that override commonLabels. Prints nothing without labels. */}}
{{- define "rafty.labels" }}
{{- $labels := dict }}
{{- range prepend (slice . 2) (first .).Values.commonLabels }}
{{- range $name, $value := . }}
{{- $_ := set $labels $name $value }}
{{- end }}
{{- end }}
{{- $pairs := list }}
{{- range $name, $value := $labels }}
{{- $pairs = append $pairs (printf "%s: %s" (quote $name) (include "rafty.text" $value)) }}
{{- end }}
{{- if $pairs }}
{{- printf "labels: {%s}" (join ", " $pairs) | nindent (index . 1) }}
{{- end }}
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
