{{- $name := .Release.Name -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {app: {{ quote $name }}}
spec:
  # a name for each server, also before it is ready: new servers must find each other first
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ quote $name }}}
  ports:
    - {name: servers, port: {{ .Values.ports.servers }}}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-client
  labels: {app: {{ quote $name }}}
spec:
  # for clients: any server that is ready
  selector: {app: {{ quote $name }}}
  ports:
    - {name: clients, port: {{ .Values.ports.clients }}}
{{- if .Values.ports.web }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-web
  labels: {app: {{ quote $name }}}
spec:
  # for the application's users: the only Service that may be behind an Ingress
  selector: {app: {{ quote $name }}}
  ports:
    - {name: web, port: {{ .Values.ports.web }}}
{{- end }}
