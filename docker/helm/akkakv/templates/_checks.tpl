{{/* The values on which the volumes' contents depend. */}}
{{- define "akkakv.layout" -}}
name={{ include "akkakv.name" . }} mode={{ .Values.mode }}
{{- if eq .Values.mode "cluster" }} clusterDomain={{ .Values.clusterDomain }} sentinel.replicas={{ .Values.sentinel.replicas }} data.nodesPerShard={{ .Values.data.nodesPerShard }}{{ end }}
{{- end }}

{{/* Rejects invalid combinations of values, for which the schema could not give a clear message. */}}
{{- define "akkakv.checkValues" -}}
{{- $data := .Values.data -}}
{{- if and .Values.auth.password .Values.auth.existingSecret -}}
  {{- fail "Set auth.password or auth.existingSecret, not both." -}}
{{- end -}}
{{- if and .Values.tls.authClients (not .Values.tls.existingSecret) -}}
  {{- fail "tls.authClients needs tls.existingSecret." -}}
{{- end -}}
{{- if and (hasSuffix "%" $data.maxMemory) (not (($data.resources).limits).memory) -}}
  {{- fail "data.maxMemory is a percentage, which needs data.resources.limits.memory. Set that, or give a size." -}}
{{- end -}}
{{- if and (eq .Values.mode "cluster") (not $data.persistence.enabled) -}}
  {{- fail "A cluster needs volumes. data.persistence.enabled=false is for mode=single." -}}
{{- end -}}
{{- if and $data.replicas (lt (int $data.replicas) (int $data.nodesPerShard)) -}}
  {{- fail "data.replicas must be at least data.nodesPerShard." -}}
{{- end -}}
{{- if and .Values.metrics.alerts.enabled (not .Values.metrics.serviceMonitor.enabled) -}}
  {{- fail "metrics.alerts.enabled needs metrics.serviceMonitor.enabled." -}}
{{- end -}}
{{- $backup := .Values.backup -}}
{{- $restore := .Values.restore -}}
{{- if and (ne $backup.mode "none") (not $backup.archive) -}}
  {{- fail "backup.mode needs backup.archive." -}}
{{- end -}}
{{- if and (or $restore.at $restore.existingClaim) (not $restore.archive) -}}
  {{- fail "A restore needs restore.archive." -}}
{{- end -}}
{{- range $key, $store := dict "backup" $backup "restore" $restore -}}
  {{- if and $store.archive (eq (hasPrefix "s3://" $store.archive) (not (empty $store.existingClaim))) -}}
    {{- fail (printf "%s.archive must be either s3://bucket/prefix, or a path together with %s.existingClaim." $key $key) -}}
  {{- end -}}
{{- end -}}
{{- if and (ne $backup.mode "none") $restore.archive (eq (clean $backup.archive) (clean $restore.archive)) (eq $backup.existingClaim $restore.existingClaim) (eq $backup.s3.endpoint $restore.s3.endpoint) -}}
  {{- fail "backup.archive must differ from restore.archive: an archive belongs to one cluster." -}}
{{- end -}}
{{- end }}

{{/* Rejects changes that would cut the release off from its data. `helm template` cannot query the cluster, so it detects none. */}}
{{- define "akkakv.checkCluster" -}}
{{- $name := include "akkakv.name" . -}}
{{- $layout := include "akkakv.layout" . -}}
{{- $running := false -}}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items -}}
  {{- $was := dig "annotations" "akkakv/layout" "" .metadata -}}
  {{- if and $was (eq (dig "annotations" "akkakv/chart" "" .metadata) (printf "%s/%s" $.Release.Name $.Chart.Name)) -}}
    {{- $running = true -}}
    {{- if ne $was $layout -}}
      {{- fail (printf "This release has \"%s\", which cannot become \"%s\". Give the same values, or restore into a new release." $was $layout) -}}
    {{- end -}}
    {{- if and (eq $.Values.mode "cluster") (ne (dig "annotations" "akkakv/tls" "" .metadata) (ternary "off" "on" (empty $.Values.tls.existingSecret))) -}}
      {{- fail "Pods with and without TLS cannot reach each other. To turn TLS on or off, uninstall the release and install it again; its volumes and passwords stay." -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- $claim := printf "data-%s-data-%v" $name .Values.data.nodesPerShard -}}
{{- if and (eq .Values.mode "cluster") (not $running) (not .Values.data.replicas) (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim) -}}
  {{- fail (printf "The volume claim %s is left from a larger cluster. Set data.replicas to the number of data pods that it last had." $claim) -}}
{{- end -}}
{{- end }}
