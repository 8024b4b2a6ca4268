{{- define "akkakv.restorePod" -}}
{{- $restore := list . "restore" -}}
{{ include "akkakv.pod" $restore }}
  restartPolicy: Never
  containers:
    - name: akkakv
      command:
        - /chart/restore
        - {{ include "akkakv.name" . }}-sentinel-0.{{ include "akkakv.domain" . }}
        - {{ include "akkakv.name" . }}-data-0.{{ include "akkakv.domain" . }}
        - {{ div (include "akkakv.dataReplicas" .) .Values.data.nodesPerShard | quote }}
      args: {{ include "akkakv.restoreArguments" . }}
      {{- include "akkakv.container" $restore | nindent 6 }}
  volumes: {{- include "akkakv.volumes" $restore | nindent 4 }}
{{- end }}

{{- if and (eq .Values.mode "cluster") .Values.restore.archive }}
{{- /* Not a Helm hook: with --wait a hook runs only when the routers are ready, and they wait for the restore. A Job is immutable, so changed values create a new one. */}}
{{- $pod := include "akkakv.restorePod" . -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "akkakv.name" . }}-restore-{{ sha256sum $pod | trunc 6 }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "akkakv.labels" (list . "restore") | nindent 4 }}
spec:
  backoffLimit: 6
  template: {{- $pod | nindent 4 }}
{{- end }}
