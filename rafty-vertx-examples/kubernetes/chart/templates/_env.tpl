{{/*
The chart's own variables of a server. Write each variable that "rafty.check" allows in env on one line that begins with
"- {name: ", so that "rafty.withUserEnv" can replace it.
*/}}
{{- define "rafty.serverEnv" }}
{{- $ports := .Values.ports }}
{{- include "rafty.toolEnv" . }}
# the name of the pod is the id: it stays with the data
- name: RAFTY_ID
  valueFrom:
    fieldRef: {fieldPath: metadata.name}
- {name: RAFTY_ADDRESS, value: "$(RAFTY_ID).$(DOMAIN):{{ $ports.servers }}"}
- {name: RAFTY_PEERS, value: "{{ include "rafty.addresses" (list . $ports.servers) }}"}
- {name: RAFTY_HOST, value: 0.0.0.0}
- name: RAFTY_PORT
  value: "{{ $ports.servers }}"
- name: RAFTY_DATA
  value: /data
# clients and probes have no certificates, so their port asks for none
- {name: RAFTY_CLIENT_PORT, value: "{{ $ports.clients }}"}
{{- if $ports.web }}
- {name: RAFTY_WEB_PORT, value: "{{ $ports.web }}"}
{{- end }}
{{ include "rafty.withKeys" . }}- {name: RAFTY_TLS, value: /keys}
{{- if include "rafty.isSingleSecret" . }}
- {name: RAFTY_SERVER_SECRET_FILE, value: /secrets/servers}
{{- else if .Values.authSecret }}
- {name: RAFTY_SECRETS_FOLDER, value: /secrets}
{{- end }}
{{- if .Values.roles }}
- {name: RAFTY_ROLES_FILE, value: /secrets/roles}
{{- end }}
{{- if .Values.insecure }}
- {name: RAFTY_INSECURE, value: "true"}
{{- end }}
{{- if .Values.minZones }}
# Kubernetes 1.35 and newer copy this label from the node
- {name: RAFTY_ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
{{- end }}
{{- if include "rafty.options" . | fromJson }}
{{- /* Kubernetes reads "$$" as a dollar sign that begins no reference */}}
- name: RAFTY_OPTIONS
  value: {{ include "rafty.options" . | replace "$" "$$" | toJson }}
{{- end }}
{{- if .Values.maintenance }}
# for the scripts 'restore', 'set-aside' and 'check-volumes'
- {name: MAINTENANCE, value: "true"}
{{- end }}
{{- end }}

{{/*
Takes the chart's own variables as YAML, the names that the installed servers have twice, and the value env. Prints all
variables, but only the last entry of each name, because server-side apply rejects duplicates. A name that is installed
twice stays so, because the patch that removes one of its entries would remove both.
*/}}
{{- define "rafty.withUserEnv" }}
{{- $env := last . | default list | deepCopy }}
{{- $repeated := index . 1 }}
{{- $lines := list }}
{{- range $line := first . | splitList "\n" }}
{{- with $name := regexFind "- \\{name: \\w+" $line | trimPrefix "- {name: " }}
{{- with include "rafty.remainingName" (list $name (print "REPLACED_" $name) $env $repeated) }}
{{- $lines = append $lines (replace (print "{name: " $name) (print "{name: " .) $line) }}
{{- end }}
{{- else }}
{{- $lines = append $lines $line }}
{{- end }}
{{- end }}
{{- range $i, $entry := $env }}
{{- $name := toString $entry.name }}
{{- with include "rafty.remainingName" (list $name (printf "REPLACED_%d_%s" $i $name) (slice $env (add1 $i)) $repeated) }}
{{- $lines = append $lines (print "- " (toJson (eq . $name | ternary $entry (merge (dict "name" .) $entry)))) }}
{{- end }}
{{- end }}
{{- join "\n" $lines }}
{{- end }}

{{/*
Takes the name of an entry, an alias, the entries after it, and the names that must stay. Prints the name if it must
stay, or if no entry replaces it. Otherwise it prints nothing, unless an entry up to the replacement refers to the old
value, as in "$(TMPDIR)/app". It then changes those references to the alias, and prints the alias.
*/}}
{{- define "rafty.remainingName" }}
{{- $name := index . 0 }}
{{- $alias := index . 1 }}
{{- $isReplaced := false }}
{{- $readers := list }}
{{- range $entry := has $name (index . 3) | ternary list (index . 2) }}
{{- if and (not $isReplaced) (kindIs "string" $entry.value) }}
{{- $readers = append $readers $entry }}
{{- end }}
{{- $isReplaced = or $isReplaced (eq $name (toString $entry.name)) }}
{{- end }}
{{- $remaining := ternary "" $name $isReplaced }}
{{- range $entry := ternary $readers list $isReplaced }}
{{- $parts := list }}
{{- /* "$$" is an escaped dollar sign, and begins no reference */}}
{{- range splitList "$$" $entry.value }}
{{- $parts = append $parts (replace (printf "$(%s)" $name) (printf "$(%s)" $alias) .) }}
{{- end }}
{{- if ne $entry.value (join "$$" $parts) }}
{{- $_ := set $entry "value" (join "$$" $parts) }}
{{- $remaining = $alias }}
{{- end }}
{{- end }}
{{- $remaining }}
{{- end }}
