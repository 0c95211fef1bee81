{{- /* The ports are numbers, because some network plugins, such as that of OpenShift, do not enforce named ports. */}}
{{- $former := include "rafty.formerPorts" . | fromJson }}
{{- $name := .Release.Name -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  {{- include "rafty.labels" (list . 2) }}
spec:
  podSelector:
    matchLabels: {app: {{ quote $name }}}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: {{ quote $name }}}
      ports:
        - {port: {{ .Values.ports.servers }}}
    - from:
        - podSelector:
            matchLabels: {{ printf "{%s-client: \"true\"}" $name }}
        # for rafty in the pod of a server
        - podSelector:
            matchLabels: {app: {{ quote $name }}}
      ports:
        - {port: {{ .Values.ports.clients }}}
        {{- range $former.clients }}
        - {port: {{ . }}}
        {{- end }}
    {{- if .Values.ports.web }}
    - ports:
        - {port: {{ .Values.ports.web }}}
        {{- range $former.web }}
        - {port: {{ . }}}
        {{- end }}
    {{- end }}
