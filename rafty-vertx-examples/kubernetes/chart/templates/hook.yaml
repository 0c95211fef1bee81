{{- if (.Values.hook).enabled }}
{{- $name := .Release.Name }}
{{- $seconds := int (.Values.hook.timeoutSeconds | default 240) -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-roll
  {{- include "rafty.labels" (list . 2) }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-roll
  {{- include "rafty.labels" (list . 2) }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ quote $name }}], verbs: [get]}
  # a list cannot be limited to names
  - {apiGroups: [""], resources: [pods, persistentvolumeclaims], verbs: [list]}
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
    resourceNames:
      {{- range until (int (include "rafty.replicas" .)) }}
      - {{ $name }}-{{ . }}
      {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-roll
  {{- include "rafty.labels" (list . 2) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-roll}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-roll, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-roll
  {{- include "rafty.labels" (list . 2) }}
  annotations:
    helm.sh/hook: post-install,post-upgrade,post-rollback
    # a finished Job stays, because its log may say what to do next
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  ttlSecondsAfterFinished: 86400
  # later than the script's own deadline, because Kubernetes deletes the pod and its log at this one
  activeDeadlineSeconds: {{ add $seconds 30 }}
  # for errors of the API server
  backoffLimit: 3
  podFailurePolicy:
    rules:
      # the script's deadline has passed, or it needs a person
      - action: FailJob
        onExitCodes: {containerName: roll, operator: In, values: [3]}
  template:
    metadata:
      {{- include "rafty.labels" (list . 6) }}
      annotations:
        # a proxy that keeps running would keep the Job from ending
        {{- $annotations := dict "sidecar.istio.io/inject" "false" "linkerd.io/inject" "disabled" }}
        {{- range $key, $value := .Values.hook.podAnnotations }}
        {{- $_ := set $annotations $key $value }}
        {{- end }}
        {{- range $key, $value := $annotations }}
        {{ quote $key }}: {{ include "rafty.text" $value }}
        {{- end }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}-roll
      automountServiceAccountToken: true
      enableServiceLinks: false
      {{- include "rafty.anyPod" . | nindent 6 }}
      containers:
        - name: roll
          image: {{ quote .Values.hook.image }}
          {{- include "rafty.securityContext" . | nindent 10 }}
          command: [sh, -c, {{ .Files.Get "roll" | replace "$" "$$" | toJson }}, roll, --hook, "{{ $seconds }}",
            {{ quote $name }}, {{ quote .Release.Namespace }}]
          env:
            # for the cache of kubectl, and the temporary files of the shell
            - {name: HOME, value: /scratch}
            - {name: TMPDIR, value: /scratch}
            {{- if lt (int (include "rafty.replicas" .)) (int (include "rafty.installed" . | fromJson).replicas) }}
            - {name: SCALING_DOWN, value: "true"}
            {{- end }}
          volumeMounts:
            - {name: scratch, mountPath: /scratch}
          resources:
            requests: {cpu: 50m, memory: 256Mi}
            limits: {memory: 256Mi}
      volumes:
        - {name: scratch, emptyDir: {}}
{{- end }}
