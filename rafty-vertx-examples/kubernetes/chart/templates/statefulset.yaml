{{- include "rafty.check" . }}
{{- include "rafty.checkOptions" . }}
{{- include "rafty.checkUpgrade" . }}
{{- include "rafty.checkSecrets" . }}
{{- $name := .Release.Name }}
{{- $ports := .Values.ports }}
{{- $withKeys := include "rafty.withKeys" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- include "rafty.labels" (list . 2) }}
  {{- with include "rafty.upgradeRecord" . | fromJson }}
  annotations:
    rafty-vertx/upgrade-record: {{ toJson . | quote }}
  {{- end }}
spec:
  serviceName: {{ $name }}
  replicas: {{ include "rafty.replicas" . }}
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
    matchLabels: {app: {{ quote $name }}}
  template:
    metadata:
      {{- include "rafty.labels" (list . 6 .Values.podLabels (dict "app" $name)) }}
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: scratch
        {{- range $key, $value := .Values.podAnnotations }}
        {{ quote $key }}: {{ include "rafty.text" $value }}
        {{- end }}
    spec:
      # longer than preStop, plus the time to finish requests and periodic jobs, hand over and close
      terminationGracePeriodSeconds: 45
      {{- include "rafty.pod" . | nindent 6 }}
      # servers that share a machine are lost together
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          # a tainted node would count as an empty one, and limit all others to one pod
          nodeTaintsPolicy: Honor
          # during a drain, a pod waits instead of giving a majority to one node
          minDomains: {{ .Values.minNodes }}
          labelSelector:
            matchLabels: {app: {{ quote $name }}}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          {{- if .Values.minZones }}
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          minDomains: {{ .Values.minZones }}
          {{- else }}
          whenUnsatisfiable: ScheduleAnyway
          {{- end }}
          labelSelector:
            matchLabels: {app: {{ quote $name }}}
      containers:
        - name: rafty
          {{- include "rafty.container" . | nindent 10 }}
          env:
            {{- $repeated := (include "rafty.installed" . | fromJson).repeatedEnv | default list }}
            {{- include "rafty.withUserEnv" (list (include "rafty.serverEnv" .) $repeated .Values.env) | nindent 12 }}
          ports:
            - {name: servers, containerPort: {{ $ports.servers }}}
            - {name: clients, containerPort: {{ $ports.clients }}}
            {{- if $ports.web }}
            - {name: web, containerPort: {{ $ports.web }}}
            {{- end }}
          volumeMounts:
            - {name: data, mountPath: /data}
            {{- include "rafty.mounts" . | nindent 12 }}
          # the heap is half of the limit: see "Choose the heap size" in the manual
          resources:
            requests: {cpu: {{ .Values.cpu }}, memory: {{ include "rafty.memory" . }}}
            limits: {memory: {{ include "rafty.memory" . }}}
          {{- if .Values.maintenance }}
          command: {{ include "rafty.idle" . }}
          {{- else }}
          # requests still arrive until every proxy knows that the pod stops
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          # an application may open its port only after the server has read its data
          startupProbe:
            {{- include "rafty.probe" (list . "/health/live") | nindent 12 }}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: {{ div .Values.startupSeconds 2 }}
          # fails only when a restart helps, and not when there is no leader
          livenessProbe:
            {{- include "rafty.probe" (list . "/health/live") | nindent 12 }}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            {{- include "rafty.probe" (list . "/health/ready") | nindent 12 }}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          {{- end }}
      volumes:
        # for the temporary files of Vert.x, and for backups that rafty reads from or writes to a pipe
        - {name: scratch, emptyDir: {}}
        {{- $items := list }}
        {{- range $file, $entry := include "rafty.tlsEntries" . | fromJson }}
        {{- $items = append $items (dict "key" $entry "path" (print $file ".pem")) }}
        {{- end }}
        {{ $withKeys }}- {name: keys, secret: {secretName: {{ .Values.tlsSecret | default (print $name "-keys") | quote }}, defaultMode: 0440{{ with $items }}, items: {{ toJson . }}{{ end }}}}
        {{- with .Values.authSecret }}
        - {name: secrets, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [{{ .Values.storage.accessMode }}]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
