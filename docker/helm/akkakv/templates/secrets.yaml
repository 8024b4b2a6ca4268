{{- /* Both Secrets outlive the release, as its volumes do. Keys that were added by hand, such as *.previous, are kept. */}}
{{- if not .Values.auth.existingSecret }}
{{- $name := include "akkakv.authSecret" . }}
{{- $data := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
{{- $password := .Values.auth.password | b64enc | default $data.password | default (randAlphaNum 32 | b64enc) }}
{{- if and $data.password (ne $password $data.password) }}
  {{- if not (has (get $data "password.previous") (list "" $password)) }}
    {{- fail (printf "Clients may still use the password from before the last change. Retire it first: %s" (include "akkakv.retireCommand" .)) }}
  {{- end }}
  {{- $_ := set $data "password.previous" $data.password }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "akkakv.metadata" (list . "auth") | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
data: {{- set $data "password" $password | toYaml | nindent 2 }}
{{- end }}
{{- if not .Values.auth.existingInternalSecret }}
{{- $data := (lookup "v1" "Secret" .Release.Namespace (include "akkakv.internalSecret" .)).data | default dict }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "akkakv.metadata" (list . "internal") | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
data: {{- merge $data (dict "password" (randAlphaNum 32 | b64enc) "cluster-secret" (randAlphaNum 32 | b64enc)) | toYaml | nindent 2 }}
{{- end }}
