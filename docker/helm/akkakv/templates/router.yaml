{{- if eq .Values.mode "cluster" }}
{{- $router := list . "router" -}}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "akkakv.metadata" $router | nindent 2 }}
spec:
  replicas: {{ .Values.router.replicas }}
  {{- if .Values.restore.archive }}
  # Routers wait for the restore, however long it takes.
  progressDeadlineSeconds: 86400
  {{- end }}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {{- include "akkakv.selector" $router | nindent 6 }}
  template: {{- include "akkakv.pod" $router | nindent 4 }}
      terminationGracePeriodSeconds: {{ add .Values.router.preStopSeconds .Values.router.drainTimeoutSeconds 15 }}
      initContainers:
        - name: gate
          # After a restore, the data nodes need some seconds to load the clients' passwords.
          command: [/chart/gate, wait, "6"]
          {{- include "akkakv.container" $router | nindent 10 }}
      containers:
        - {{ include "akkakv.server" $router | indent 10 | trim }}
            # Tolerate more than a failover's duration. In a cluster of one shard, all routers are unready during a failover and hold the requests.
            failureThreshold: 10
          lifecycle:
            preStop:
              exec: {command: [sleep, {{ int .Values.router.preStopSeconds | quote }}]}
      volumes: {{- include "akkakv.volumes" $router | nindent 8 }}
{{- end }}
