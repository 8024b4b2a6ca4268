{{/* At most 40 characters, because the names of StatefulSets and CronJobs may have only 52. A Service's name must start with a letter and have no dots. */}}
{{- define "akkakv.name" -}}
{{- $name := .Values.fullnameOverride | default (ternary .Release.Name (printf "%s-akkakv" .Release.Name) (contains "akkakv" .Release.Name)) -}}
{{- if regexMatch "^[a-z][-a-z0-9]{0,39}$" $name -}}
{{ $name }}
{{- else -}}
{{ regexReplaceAll "^([0-9])" $name "kv${1}" | replace "." "-" | trunc 33 | trimAll "-" }}-{{ sha256sum $name | trunc 6 }}
{{- end -}}
{{- end }}

{{- define "akkakv.host" -}}
{{ include "akkakv.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The DNS domain of the StatefulSets' pods. */}}
{{- define "akkakv.domain" -}}
{{ include "akkakv.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "akkakv.authSecret" -}}
{{ .Values.auth.existingSecret | default (printf "%s-auth" (include "akkakv.name" .)) }}
{{- end }}

{{- define "akkakv.internalSecret" -}}
{{ .Values.auth.existingInternalSecret | default (printf "%s-internal" (include "akkakv.name" .)) }}
{{- end }}

{{- define "akkakv.releaseSelector" -}}
app.kubernetes.io/name: akkakv
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Takes (list $ COMPONENT), as do the templates of pods. */}}
{{- define "akkakv.selector" -}}
{{ include "akkakv.releaseSelector" (first .) }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "akkakv.labels" -}}
{{- $ := first . -}}
{{ include "akkakv.selector" . }}
app.kubernetes.io/managed-by: {{ $.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" $.Chart.Name $.Chart.Version | replace "+" "_" }}
{{- end }}

{{- define "akkakv.metadata" -}}
{{- $ := first . -}}
name: {{ include "akkakv.name" $ }}-{{ last . }}
namespace: {{ $.Release.Namespace | quote }}
labels: {{- include "akkakv.labels" . | nindent 2 }}
{{- end }}

{{/* If data.replicas is empty, keep the current count, so that an upgrade does not undo `kubectl scale`. */}}
{{- define "akkakv.dataReplicas" -}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-data" (include "akkakv.name" .)) -}}
{{ .Values.data.replicas | default (dig "spec" "replicas" .Values.data.nodesPerShard $live) | int }}
{{- end }}

{{- define "akkakv.retireCommand" -}}
kubectl -n {{ .Release.Namespace }} patch secret {{ include "akkakv.authSecret" . }} -p '{"data":{"password.previous":null}}'
{{- end }}
