{{- $name := .Release.Name }}
{{- if .Values.backup.schedule }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
  {{- include "rafty.labels" (list . 2) }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  suspend: {{ .Values.maintenance | default false }}
  concurrencyPolicy: Forbid
  jobTemplate:
    {{- if .Values.commonLabels }}
    metadata:
      {{- include "rafty.labels" (list . 6) }}
    {{- end }}
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: {{ int .Values.backup.timeoutSeconds }}
      template:
        metadata:
          # passes the NetworkPolicy. With the label "app", the Services and the budget would take it for a server
          {{- include "rafty.labels" (list . 10 (dict (print $name "-client") "true")) }}
        spec:
          restartPolicy: Never
          {{- include "rafty.pod" . | nindent 10 }}
          containers:
            - name: backup
              {{- include "rafty.container" . | nindent 14 }}
              command: [sh, -c, {{ .Files.Get "files/backup" | replace "$" "$$" | toJson }}, backup, /backups, {{ quote $name }},
                "{{ int .Values.backup.keep }}"]
              env:
                {{- include "rafty.toolEnv" . | nindent 16 }}
                - {name: RAFTY_JAVA_OPTIONS, value: "-XX:MaxRAMPercentage=50"}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                {{- include "rafty.mounts" . | nindent 16 }}
              resources:
                requests: {cpu: 100m, memory: 256Mi}
                limits: {memory: 256Mi}
          volumes:
            - {name: backups, persistentVolumeClaim: {claimName: {{ quote .Values.backup.claim }}}}
            - {name: scratch, emptyDir: {}}
            # only the entries that rafty needs
            {{- with .Values.tlsSecret }}
            - name: keys
              secret: {secretName: {{ quote . }}, items: [{key: {{ include "rafty.tlsEntries" $ | fromJson | dig "ca" "ca.pem" | quote }}, path: ca.pem}]}
            {{- end }}
            {{- with .Values.authSecret }}
            {{- $entry := include "rafty.operatorEntry" $ }}
            - name: secrets
              secret: {secretName: {{ quote . }}, defaultMode: 0440, items: [{key: {{ $entry }}, path: {{ $entry }}}]}
            {{- end }}
{{- end }}
{{- if and .Values.maintenance .Values.backup.claim }}
---
# gives access to the backups for a restore
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-backups
  {{- include "rafty.labels" (list . 2) }}
spec:
  {{- include "rafty.pod" . | nindent 2 }}
  containers:
    - name: backups
      {{- include "rafty.container" . | nindent 6 }}
      command: {{ include "rafty.idle" . }}
      workingDir: /backups
      volumeMounts:
        - {name: backups, mountPath: /backups, readOnly: true}
        - {name: scratch, mountPath: /scratch}
      resources:
        requests: {cpu: 100m, memory: 512Mi}
        limits: {memory: 512Mi}
  volumes:
    - {name: backups, persistentVolumeClaim: {claimName: {{ quote .Values.backup.claim }}}}
    - {name: scratch, emptyDir: {}}
{{- end }}
