{{- include "akkakv.checkValues" . }}
{{- include "akkakv.checkCluster" . }}
{{- $zones := dict }}
{{- if .Values.zones.lookup }}
  {{- range $node := (lookup "v1" "Node" "" "").items }}
    {{- with dig "labels" "topology.kubernetes.io/zone" "" $node.metadata }}{{ $_ := set $zones $node.metadata.name . }}{{ end }}
  {{- end }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "akkakv.metadata" (list . "config") | nindent 2 }}
data:
  {{- range ternary (list "data" "sentinel" "router") (list "data") (eq .Values.mode "cluster") }}
  {{ . }}.conf: | {{- include "akkakv.config" (list $ .) | trim | nindent 4 }}
  {{- end }}
  # restore.conf and zones are not in the pods' checksums, so changing them restarts no pod.
  restore.conf: |
    {{- if .Values.restore.archive }}
    akkakv.sentinel.awaits-restore = on
    {{- end }}
  zones: |
    {{- range $node, $zone := mergeOverwrite $zones (.Values.zones.nodes | default dict) }}
    {{ $node }} {{ $zone }}
    {{- end }}
  {{- range $path, $script := .Files.Glob "files/scripts/*" }}
  {{ base $path }}: | {{- toString $script | trim | nindent 4 }}
  {{- end }}
