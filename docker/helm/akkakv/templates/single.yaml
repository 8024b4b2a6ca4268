{{- if eq .Values.mode "single" }}
{{- $data := list . "data" }}
{{- $restoring := list . "restore" "data" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "akkakv.metadata" (list . "single") | nindent 2 }}
  annotations: {{- include "akkakv.layoutAnnotations" . | nindent 4 }}
spec:
  serviceName: {{ include "akkakv.name" . }}-nodes
  replicas: 1
  # With the default policy, an upgrade would not replace a pod that cannot start.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "akkakv.selector" $data | nindent 6 }}
  template: {{- include "akkakv.pod" $data | nindent 4 }}
      terminationGracePeriodSeconds: {{ int .Values.data.saveTimeoutSeconds }}
      {{- if .Values.restore.archive }}
      initContainers:
        - name: restore
          command: [/chart/restore-single]
          args: {{ include "akkakv.restoreArguments" . }}
          {{- include "akkakv.container" $restoring | nindent 10 }}
      {{- end }}
      containers:
        - {{ include "akkakv.server" $data | indent 10 | trim }}
            failureThreshold: 10
      volumes: {{- include "akkakv.volumes" $restoring | nindent 8 }}
  {{- include "akkakv.claims" $data | nindent 2 }}
{{- end }}
