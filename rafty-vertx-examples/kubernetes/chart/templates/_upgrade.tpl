{{/* The installed servers as JSON. Empty before the installation, and for "helm template". */}}
{{- define "rafty.installed" }}
{{- $installed := dict }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $env := dict }}
{{- range (first .spec.template.spec.containers).env }}
{{- $_ := set $env .name .value }}
{{- end }}
{{- $installed = dict "replicas" .spec.replicas "env" $env }}
{{- end }}
{{- toJson $installed }}
{{- end }}

{{/* Rejects an upgrade that would harm the installed servers. */}}
{{- define "rafty.checkUpgrade" }}
{{- with include "rafty.installed" . | fromJson }}

{{- /* "helm upgrade --set" forgets all earlier values. These are absent from values.yaml, so that this shows. */}}
{{- $inUse := dict "replicas" (ne (int .replicas) (int (include "rafty.replicas" $))) "tlsSecret" .env.RAFTY_TLS "authSecret" .env.RAFTY_SECRETS_FOLDER "maintenance" .env.MAINTENANCE }}
{{- $forgotten := list }}
{{- range $name, $used := $inUse }}
{{- if and $used (not (hasKey $.Values $name)) }}
{{- $forgotten = append $forgotten $name }}
{{- end }}
{{- end }}
{{- if and (not (hasKey $.Values.backup "schedule")) (lookup "batch/v1" "CronJob" $.Release.Namespace (print $.Release.Name "-backup")) }}
{{- $forgotten = append $forgotten "backup.schedule" }}
{{- end }}
{{- if $forgotten }}
{{- fail (printf "this upgrade would reset %s: add --reset-then-reuse-values to keep the values of the release, or set them explicitly" (join ", " $forgotten)) }}
{{- end }}

{{- /* The Services and the NetworkPolicy change at once, but the pods only when they are replaced. */}}
{{- if eq (int $.Values.ports.web) (int .env.RAFTY_CLIENT_PORT) }}
{{- fail (printf "ports.web is %v, where the running pods serve the routes for operators, which would become public: choose another port, or add --reset-then-reuse-values" $.Values.ports.web) }}
{{- end }}
{{- if ne (int $.Values.ports.servers) (int .env.RAFTY_PORT) }}
{{- fail (printf "ports.servers is %v, but the members reach each other on port %v: keep that port" $.Values.ports.servers .env.RAFTY_PORT) }}
{{- end }}
{{- end }}
{{- end }}
