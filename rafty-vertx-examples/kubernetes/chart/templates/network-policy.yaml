{{- $name := .Release.Name -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
spec:
  # without keys or secrets, whoever reaches the port for servers or for clients controls the cluster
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
    {{- if .Values.ports.web }}
    - ports:
        - {port: {{ .Values.ports.web }}}
    {{- end }}
