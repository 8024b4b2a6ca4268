{{- if and (eq .Values.mode "cluster") .Values.disruptionBudgets.enabled }}
{{- /* Kubernetes does not know which pods form a shard, so all data pods share one budget. */}}
{{- range list "data" "sentinel" "router" }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "akkakv.metadata" (list $ .) | nindent 2 }}
spec:
  maxUnavailable: 1
  {{- if eq . "router" }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels: {{- include "akkakv.selector" (list $ .) | nindent 6 }}
{{- end }}
{{- end }}
