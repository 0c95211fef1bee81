{{/* Takes the root and the name of a value. Lists the entries of that value's Secret as JSON, if Helm can see it. */}}
{{- define "rafty.entriesOf" }}
{{- $root := first . }}
{{- with get $root.Values (last .) }}
{{- include "rafty.secretEntries" (dict "Release" $root.Release "Files" $root.Files "name" .) }}
{{- else }}[]{{ end }}
{{- end }}

{{/* The entries of tlsSecret as JSON, by the files key, cert and ca. Empty if they have the names of the files. */}}
{{- define "rafty.tlsEntries" }}
{{- $found := include "rafty.entriesOf" (list . "tlsSecret") | fromJsonArray }}
{{- if .Values.tlsEntries }}
{{- toJson .Values.tlsEntries }}
{{- else if and (has "tls.key" $found) (not (has "key.pem" $found)) }}
{{- toJson (dict "key" "tls.key" "cert" "tls.crt" "ca" "ca.crt") }}
{{- else if and .Values.tlsSecret (not $found) }}
{{- /* cert-manager writes a deleted Secret again, with the same entries */}}
{{- $installed := include "rafty.installed" . | fromJson }}
{{- eq .Values.tlsSecret (dig "secrets" "keys" "" $installed) | ternary $installed.tlsEntries (dict) | toJson }}
{{- else }}{}{{ end }}
{{- end }}

{{/*
Prints "true" if the entry servers of authSecret is also the secret of clients and operators. A Secret that Helm cannot
see is taken to have all three entries, because a missing one stops a new pod, but an ignored one would go unnoticed.
*/}}
{{- define "rafty.isSingleSecret" }}
{{- $found := include "rafty.entriesOf" (list . "authSecret") | fromJsonArray }}
{{- if not .Values.authSecret }}
{{- else if .Values.singleSecret }}true
{{- else if $found }}
{{- if not (or (has "clients" $found) (has "operators" $found)) }}true{{ end }}
{{- else }}
{{- $installed := include "rafty.installed" . | fromJson }}
{{- if and (eq .Values.authSecret (dig "secrets" "secrets" "" $installed)) ($installed.env).RAFTY_SERVER_SECRET_FILE }}true{{ end }}
{{- end }}
{{- end }}

{{/* The entry of authSecret that rafty sends. */}}
{{- define "rafty.operatorEntry" }}{{ include "rafty.isSingleSecret" . | empty | ternary "operators" "servers" }}{{ end }}

{{/*
Rejects a release without a secret, and a Secret that lacks an entry, since every server would crash. A Secret that does
not exist passes, because a parent chart or cert-manager may be about to create it.
*/}}
{{- define "rafty.checkSecrets" }}
{{- if not (or .Values.authSecret .Values.insecure) }}
{{- $secret := print .Release.Name "-secret" }}
{{- fail (printf "authSecret is not set, so anyone who reaches a server would control the cluster. Create a secret:\n\n  openssl rand -hex 32 | kubectl -n %s create secret generic %s --from-file=servers=/dev/stdin\n\nThen add --set authSecret=%s, and for \"helm template\" or Argo CD also --set singleSecret=true. A cluster that runs without a secret first needs --set insecure=true too: see \"Close an open cluster\" in the manual. To run without a secret, set only insecure=true" .Release.Namespace $secret $secret) }}
{{- end }}
{{- $auth := include "rafty.isSingleSecret" . | empty | ternary (list "servers" "clients" "operators") (list "servers") }}
{{- if .Values.roles }}
{{- if not .Values.authSecret }}
{{- fail "roles is true, but authSecret is not set: name a Secret with the entries servers and roles in authSecret" }}
{{- end }}
{{- $auth = append $auth "roles" }}
{{- end }}
{{- $tls := include "rafty.tlsEntries" . | fromJson | values | default (list "key.pem" "cert.pem" "ca.pem") }}
{{- range $value, $needed := dict "tlsSecret" $tls "authSecret" $auth }}
{{- with $found := include "rafty.entriesOf" (list $ $value) | fromJsonArray }}
{{- range sortAlpha $needed }}
{{- if not (has . $found) }}
{{- fail (printf "%s is '%s', which has no entry %s, only %s: add that entry to the Secret%s" $value (get $.Values $value) . (join ", " $found) (ternary ", or name its entries in tlsEntries" "" (eq $value "tlsSecret"))) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
