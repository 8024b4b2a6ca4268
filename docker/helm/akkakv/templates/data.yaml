{{- if eq .Values.mode "cluster" }}
{{- $data := list . "data" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "akkakv.metadata" $data | nindent 2 }}
  annotations: {{- include "akkakv.layoutAnnotations" . | nindent 4 }}
spec:
  serviceName: {{ include "akkakv.name" . }}-nodes
  replicas: {{ include "akkakv.dataReplicas" . }}
  # Pods start and stop in parallel: a node is ready only with a majority of its shard, and a scale-down must signal all leaving nodes together.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "akkakv.selector" $data | nindent 6 }}
  template: {{- include "akkakv.pod" $data | nindent 4 }}
      terminationGracePeriodSeconds: {{ add .Values.data.leaveTimeoutSeconds .Values.data.saveTimeoutSeconds }}
      containers:
        - {{ include "akkakv.server" $data | indent 10 | trim }}
            # The sentinels need a moment to learn that the node is a quorum member again. Disruption budgets ignore minReadySeconds.
            successThreshold: 2
            failureThreshold: 2
      volumes: {{- include "akkakv.volumes" $data | nindent 8 }}
  {{- include "akkakv.claims" $data | nindent 2 }}
{{- end }}
