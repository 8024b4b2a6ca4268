{{- $backup := list . "backup" }}
{{- $command := printf "[/chart/backup, %s, \"%v\"]" (include "akkakv.host" .) .Values.service.port }}
{{- $options := printf "%s, --retention, %q, --max-pause, %q" (include "akkakv.archive" .Values.backup) .Values.backup.retention .Values.backup.maxPause }}
{{- if eq .Values.backup.mode "scheduled" -}}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "akkakv.metadata" $backup | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    metadata:
      labels: {{- include "akkakv.selector" $backup | nindent 8 }}
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: {{ int .Values.backup.timeoutSeconds }}
      template: {{- include "akkakv.pod" $backup | nindent 8 }}
          restartPolicy: Never
          containers:
            - name: akkakv
              command: {{ $command }}
              args: [create, {{ $options }}]
              {{- include "akkakv.container" $backup | nindent 14 }}
          volumes: {{- include "akkakv.volumes" $backup | nindent 12 }}
{{- else if eq .Values.backup.mode "continuous" -}}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "akkakv.metadata" $backup | nindent 2 }}
spec:
  # Only one follower may write to an archive.
  replicas: 1
  strategy: {type: Recreate}
  {{- if .Values.restore.archive }}
  progressDeadlineSeconds: 86400
  {{- end }}
  selector:
    matchLabels: {{- include "akkakv.selector" $backup | nindent 6 }}
  template: {{- include "akkakv.pod" $backup | nindent 4 }}
      containers:
        - name: akkakv
          command: {{ $command }}
          args: [follow, {{ $options }}, {{ with .Values.backup.interval }}--interval, {{ quote . }}, {{ end }}--metrics, "0.0.0.0:8080"]
          {{- include "akkakv.container" $backup | nindent 10 }}
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /metrics, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
      volumes: {{- include "akkakv.volumes" $backup | nindent 8 }}
{{- end }}
