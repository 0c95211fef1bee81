{{/*
The installed servers as JSON. Empty before the installation, and for "helm template". It reads only the StatefulSet, so
that an upgrade needs no rights beyond those for the chart's own objects.
*/}}
{{- define "rafty.installed" }}
{{- $installed := dict }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $pod := .spec.template.spec }}
{{- $server := first $pod.containers }}
{{- range $pod.containers }}
{{- if eq .name "rafty" }}
{{- $server = . }}
{{- end }}
{{- end }}
{{- $env := dict }}
{{- $repeated := list }}
{{- range $server.env }}
{{- if hasKey $env .name }}
{{- $repeated = append $repeated .name }}
{{- end }}
{{- $_ := set $env .name .value }}
{{- end }}
{{- $secrets := dict }}
{{- $tlsEntries := dict }}
{{- range $pod.volumes }}
{{- $_ := set $secrets .name (dig "secret" "secretName" "" .) }}
{{- if eq .name "keys" }}
{{- range dig "secret" "items" (list) . }}
{{- $_ := set $tlsEntries (trimSuffix ".pem" .path) .key }}
{{- end }}
{{- end }}
{{- end }}
{{- $claim := (first .spec.volumeClaimTemplates).spec }}
{{- $installed = dict "replicas" .spec.replicas "env" $env "repeatedEnv" $repeated "secrets" $secrets "tlsEntries" $tlsEntries }}
{{- $_ := set $installed "storage" (dict "size" $claim.resources.requests.storage "className" ($claim.storageClassName | default "") "accessMode" (first $claim.accessModes)) }}
{{- $_ := set $installed "memory" (dig "resources" "limits" "memory" "0" $server) }}
{{- $_ := set $installed "group" ($pod.securityContext).fsGroup }}
{{- $_ := set $installed "user" (dig "securityContext" "runAsUser" ($pod.securityContext).runAsUser $server) }}
{{- $_ := set $installed "record" (dig "metadata" "annotations" "rafty-vertx/upgrade-record" "{}" . | fromJson) }}
{{- $_ := set $installed "hasOldPods" (lt (int (dig "status" "updatedReplicas" 0 .)) (int (dig "status" "replicas" 0 .))) }}
{{- end }}
{{- toJson $installed }}
{{- end }}

{{/* Takes the name of a Secret as "name", beside "Release". Lists its entries as JSON, and none if it is not found. */}}
{{- define "rafty.secretEntries" }}
{{- $secret := lookup "v1" "Secret" $.Release.Namespace $.name }}
{{- dig "data" (dict) $secret | keys | sortAlpha | toJson }}
{{- end }}

{{/*
The ports for the web and for clients that running pods may still use, without the new ports, as JSON. The Services and
the NetworkPolicy change at once, but the pods only when they are replaced.
*/}}
{{- define "rafty.formerPorts" }}
{{- $former := dict }}
{{- with $installed := include "rafty.installed" . | fromJson }}
{{- range $name, $variable := dict "web" "RAFTY_WEB_PORT" "clients" "RAFTY_CLIENT_PORT" }}
{{- $ports := list (int (get $installed.env $variable)) }}
{{- if $installed.hasOldPods }}
{{- range dig "formerPorts" $name (list) $installed.record }}
{{- $ports = append $ports (int .) }}
{{- end }}
{{- end }}
{{- with without (uniq $ports) 0 (int (get $.Values.ports $name)) }}
{{- $_ := set $former $name . }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $former }}
{{- end }}

{{/* What the next upgrade must know, and cannot see in the StatefulSet, as JSON. It becomes an annotation. */}}
{{- define "rafty.upgradeRecord" }}
{{- $record := dict }}
{{- $inUse := list }}
{{- range list "assignedIds" "automountServiceAccountToken" "commonLabels" "options" "podLabels" "podSecurityContext" "securityContext" "serviceAccountName" "tlsEntries" "webClosed" }}
{{- if get $.Values . }}
{{- $inUse = append $inUse . }}
{{- end }}
{{- end }}
{{- if (.Values.hook).enabled }}
{{- $inUse = append $inUse "hook" }}
{{- end }}
{{- range $name, $value := dict "inUse" $inUse "confirmedReplicas" (.Values.confirm).replicas "formerPorts" (include "rafty.formerPorts" . | fromJson) }}
{{- if $value }}
{{- $_ := set $record $name $value }}
{{- end }}
{{- end }}
{{- toJson $record }}
{{- end }}

{{/*
Rejects an upgrade that would harm the installed servers. The values that are not checked here reach only new pods, and
"roll" stops at the first pod that does not become ready.
*/}}
{{- define "rafty.checkUpgrade" }}
{{- with include "rafty.installed" . | fromJson }}

{{- /* "helm upgrade --set" forgets all earlier values. These are absent from values.yaml, so that this shows. */}}
{{- $replicas := int (include "rafty.replicas" $) }}
{{- $inUse := dict "replicas" (ne (int .replicas) $replicas) "tlsSecret" .env.RAFTY_TLS "authSecret" (or .env.RAFTY_SECRETS_FOLDER .env.RAFTY_SERVER_SECRET_FILE) "roles" .env.RAFTY_ROLES_FILE "maintenance" .env.MAINTENANCE }}
{{- $_ := set $inUse "memory" (gt (include "rafty.bytes" .memory | int64) (include "rafty.memory" $ | include "rafty.bytes" | int64)) }}
{{- range .record.inUse }}
{{- $_ := set $inUse . true }}
{{- end }}
{{- $forgotten := list }}
{{- range $name, $used := $inUse }}
{{- if and $used (not (hasKey $.Values $name)) }}
{{- $forgotten = append $forgotten $name }}
{{- end }}
{{- end }}
{{- if and (has "hook" (.record.inUse | default list)) (hasKey $.Values "hook") (not (hasKey $.Values.hook "enabled")) }}
{{- $forgotten = append $forgotten "hook.enabled" }}
{{- end }}
{{- if and (not (hasKey $.Values.backup "schedule")) (lookup "batch/v1" "CronJob" $.Release.Namespace (print $.Release.Name "-backup")) }}
{{- $forgotten = append $forgotten "backup.schedule" }}
{{- end }}
{{- if $forgotten }}
{{- fail (printf "this upgrade would reset %s: add --reset-then-reuse-values to keep the values of the release, or set them explicitly" (join ", " $forgotten)) }}
{{- end }}

{{- $former := include "rafty.formerPorts" $ | fromJson }}
{{- range $port := $former.clients }}
{{- if eq (int $.Values.ports.web) (int $port) }}
{{- fail (printf "ports.web is %v, where the running pods serve the routes for operators, which would become public: choose another port, or add --reset-then-reuse-values" $port) }}
{{- end }}
{{- end }}
{{- range $port := $former.web }}
{{- if eq (int $.Values.ports.clients) (int $port) }}
{{- fail (printf "ports.clients is %v, which stays open to everyone for the running pods, so the routes for operators would become public: choose another port" $port) }}
{{- end }}
{{- end }}
{{- if ne (int $.Values.ports.servers) (int .env.RAFTY_PORT) }}
{{- fail (printf "ports.servers is %v, but the members reach each other on port %v: keep that port" $.Values.ports.servers .env.RAFTY_PORT) }}
{{- end }}
{{- if and .env.RAFTY_WEB_PORT (not $.Values.ports.web) (not $.Values.webClosed) }}
{{- fail (printf "ports.web is 0, which would delete the Service %s-web at once: keep port %v, or add --set webClosed=true if nobody uses that Service" $.Release.Name .env.RAFTY_WEB_PORT) }}
{{- end }}

{{- if le (mul 2 $replicas) (int .replicas) }}
{{- $loss := printf "replicas is %d, which is no majority of the %d installed servers, so the cluster would stop at once" $replicas (int .replicas) }}
{{- if ne $replicas (int ($.Values.confirm).replicas) }}
{{- fail (printf "%s: first remove the other members with \"rafty remove\", and then add --set confirm.replicas=%d" $loss $replicas) }}
{{- else if eq $replicas (int .record.confirmedReplicas) }}
{{- fail (printf "%s, and confirm.replicas is left over from an earlier upgrade: set it to 0 in an upgrade that keeps replicas, remove the other members with \"rafty remove\", and then confirm again" $loss) }}
{{- end }}
{{- end }}

{{- $domain := regexReplaceAll "^.*?\\$\\(NAMESPACE\\)\\.svc\\." (.env.DOMAIN | default "") "" }}
{{- if not (has $.Values.clusterDomain (list $domain ($.Values.confirm).clusterDomain)) }}
{{- fail (printf "clusterDomain is '%s', but the servers have their names in '%s', and with a wrong domain rafty and the backups reach no server: keep the domain, or add --set confirm.clusterDomain=%s if the cluster's DNS and your certificates have the new names" $.Values.clusterDomain $domain $.Values.clusterDomain) }}
{{- end }}

{{- if ne (include "rafty.bytes" $.Values.storage.size) (include "rafty.bytes" .storage.size) }}
{{- fail (printf "storage.size is %s, but Kubernetes cannot change the %v of the installed StatefulSet: keep that size, or see \"Enlarge the volumes\" in the manual" $.Values.storage.size .storage.size) }}
{{- end }}
{{- range $name, $value := omit .storage "size" }}
{{- if ne $value (get $.Values.storage $name | default "") }}
{{- fail (printf "storage.%s is '%s', but Kubernetes cannot change the '%s' of the installed StatefulSet: keep that value" $name (get $.Values.storage $name | default "") $value) }}
{{- end }}
{{- end }}

{{- /* The kubelet opens the private files of a volume to the group only when that group changes. */}}
{{- $new := include "rafty.podSecurityContext" $ | fromYaml }}
{{- $ofContainer := ($.Values.securityContext).runAsUser }}
{{- $user := $ofContainer | default $new.runAsUser }}
{{- if and .user $user (ne (int .user) (int $user)) (eq (int .group) (int $new.fsGroup)) }}
{{- fail (printf "%s.runAsUser is %d, but only user %d can read the data: keep that user, or also change podSecurityContext.fsGroup, so that Kubernetes opens the files to the new group" (empty $ofContainer | ternary "podSecurityContext" "securityContext") (int $user) (int .user)) }}
{{- end }}
{{- end }}
{{- end }}
