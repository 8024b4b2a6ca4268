{{- if eq .Values.mode "cluster" }}
{{- $sentinel := list . "sentinel" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "akkakv.metadata" $sentinel | nindent 2 }}
spec:
  serviceName: {{ include "akkakv.name" . }}-nodes
  replicas: {{ .Values.sentinel.replicas }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "akkakv.selector" $sentinel | nindent 6 }}
  template: {{- include "akkakv.pod" $sentinel | nindent 4 }}
      terminationGracePeriodSeconds: 30
      containers:
        - {{ include "akkakv.server" $sentinel | indent 10 | trim }}
            # Delay readiness, so that the masters get their leases from this sentinel before a rolling update stops the next one.
            successThreshold: 5
            failureThreshold: 2
      volumes: {{- include "akkakv.volumes" $sentinel | nindent 8 }}
  {{- include "akkakv.claims" $sentinel | nindent 2 }}
{{- end }}
