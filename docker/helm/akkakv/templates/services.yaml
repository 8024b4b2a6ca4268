apiVersion: v1
kind: Service
metadata:
  name: {{ include "akkakv.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "akkakv.labels" (list . "clients") | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.clusterIP }}
  clusterIP: {{ quote . }}
  {{- end }}
  selector: {{- include "akkakv.selector" (list . (ternary "router" "data" (eq .Values.mode "cluster"))) | nindent 4 }}
  ports:
    - {name: redis, port: {{ .Values.service.port }}, targetPort: redis}
---
apiVersion: v1
kind: Service
metadata: {{- include "akkakv.metadata" (list . "nodes") | nindent 2 }}
spec:
  clusterIP: None
  # Nodes become ready only after they have reached each other by these names.
  publishNotReadyAddresses: true
  selector: {{- include "akkakv.releaseSelector" . | nindent 4 }}
    akkakv/listens: "true"
  ports:
    - {name: http, port: 8080}
{{- if eq .Values.mode "cluster" }}
---
# The seed address for Redis Cluster clients.
apiVersion: v1
kind: Service
metadata: {{- include "akkakv.metadata" (list . "data") | nindent 2 }}
spec:
  selector: {{- include "akkakv.selector" (list . "data") | nindent 4 }}
  ports:
    - {name: redis, port: 6379, targetPort: redis}
{{- end }}
