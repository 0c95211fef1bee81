{{/* The value "options" as JSON. Helm leaves the null in place when "--set options.NAME=null" removes an option. */}}
{{- define "rafty.options" }}
{{- $options := .Values.options | default dict | deepCopy }}
{{- include "rafty.removeNulls" $options }}
{{- toJson $options }}
{{- end }}

{{/* Takes a map, and removes the nulls from it and from its nested maps. Prints nothing. */}}
{{- define "rafty.removeNulls" }}
{{- range $name, $value := . }}
{{- if kindIs "invalid" $value }}
{{- $_ := unset $ $name }}
{{- else if kindIs "map" $value }}
{{- include "rafty.removeNulls" $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* Rejects options that cannot hold for all pods. The servers check all other names, because they depend on the image. */}}
{{- define "rafty.checkOptions" }}
{{- $options := include "rafty.options" . | fromJson }}
{{- $security := $options.security | default dict }}
{{- if not (kindIs "map" $security) }}
{{- fail "options.security is not a map: write its options as 'name: value' below it" }}
{{- end }}
{{- range list "witness" "readReplica" }}
{{- if hasKey $options . }}
{{- fail (printf "options sets %s for all pods, but a cluster needs a voter that holds the state: remove it from options" .) }}
{{- end }}
{{- end }}
{{- range $name, $instead := dict "nodeId" "" "address" "" "dataFolder" "" "peers" "replicas" "port" "ports.servers" "zone" "minZones" "host" "RAFTY_HOST in env" }}
{{- if hasKey $options $name }}
{{- fail (printf "options sets %s, which the chart sets itself: remove it from options%s" $name (empty $instead | ternary "" (print ", and use " $instead))) }}
{{- end }}
{{- end }}
{{- range $name, $instead := dict "clientPort" "ports.clients" "keyPath" "tlsSecret" "certPath" "tlsSecret" "trustPath" "tlsSecret" "storePasswordPath" "tlsSecret" "secretPath" "authSecret" "clientSecretPath" "authSecret" "operatorSecretPath" "authSecret" "rolesPath" "the value roles" "insecure" "the value insecure" }}
{{- if hasKey $security $name }}
{{- fail (printf "options sets security.%s, which the chart sets itself: remove it from options, and use %s" $name $instead) }}
{{- end }}
{{- end }}
{{- if hasKey $security "clientHost" }}
{{- fail "options sets security.clientHost, but each pod has its own address, at which the Services must reach it: remove it from options" }}
{{- end }}
{{- if $security.requireClientCertificates }}
{{- fail "options sets security.requireClientCertificates, but the probes, the backups and the chart's scripts have no certificate: remove it from options, and use authSecret" }}
{{- end }}
{{- range .Values.env }}
{{- if and $options (eq (toString .name) "RAFTY_OPTIONS") }}
{{- fail "env sets RAFTY_OPTIONS, which the chart sets from options: move its contents to options" }}
{{- end }}
{{- end }}
{{- end }}

{{/* The option maxStateBytes in MiB. Prints nothing if the option is not set, or turns the quota off. */}}
{{- define "rafty.maxStateMiB" }}
{{- $units := dict "" 1 "b" 1 "kb" 1024 "kib" 1024 "mb" 1048576 "mib" 1048576 "gb" 1073741824 "gib" 1073741824 }}
{{- $size := (include "rafty.options" . | fromJson).maxStateBytes | toJson | trimAll "\"" | nospace | lower }}
{{- with $number := regexFind "^[0-9.]+" $size }}
{{- with divf (mulf $number (get $units (trimPrefix $number $size) | default 0)) 1048576 | ceil | int64 }}{{ . }}{{ end }}
{{- end }}
{{- end }}
