{{- /* With --reuse-values, a release of an earlier chart has no such values. */}}
{{- $policy := .Values.networkPolicy | default dict }}
{{- if $policy.enabled }}
{{- if and .Values.metrics.serviceMonitor.enabled (not $policy.monitoring) }}
{{- fail "With networkPolicy.enabled, the ServiceMonitor needs networkPolicy.monitoring: Prometheus could not reach the pods." }}
{{- end }}
{{- $namespace := list (dict "podSelector" dict) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "akkakv.metadata" (list . "ingress") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "akkakv.releaseSelector" . | nindent 6 }}
  # Outgoing connections stay open: pods need DNS, and backups an archive whose addresses the chart does not know.
  policyTypes: [Ingress]
  ingress:
    # Only the release's own pods reach the cluster port and the sentinels' port.
    - from:
        - podSelector:
            matchLabels: {{- include "akkakv.releaseSelector" . | nindent 14 }}
    # Routers and data nodes share this port, and libraries for Redis Cluster need the data nodes.
    - ports: [{port: 6379}]
      from: {{ $policy.clients | default $namespace | toJson }}
    {{- with $policy.monitoring }}
    - ports: [{port: 8080}]
      from: {{ toJson . }}
    {{- end }}
{{- end }}
