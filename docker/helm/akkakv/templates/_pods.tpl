{{/* Parts of pods. Each takes (list $ COMPONENT), where the component is data, sentinel, router, backup or restore. */}}

{{- define "akkakv.podValues" -}}
{{- $ := first . -}}
{{- $pod := deepCopy $.Values.pod -}}
{{- range $key, $value := (get $.Values (last .)).pod }}{{ $_ := set $pod $key $value }}{{ end -}}
{{ toJson $pod }}
{{- end }}

{{/* The part of a pod template before its containers. Secrets are not in the checksum, because the processes reload them without a restart. */}}
{{- define "akkakv.pod" -}}
{{- $ := first . -}}
{{- $component := last . -}}
{{- $pod := include "akkakv.podValues" . | fromJson -}}
{{- $isServer := has $component (list "data" "sentinel" "router") -}}
{{- $labels := include "akkakv.selector" . | fromYaml -}}
{{- if or $isServer (and (eq $component "backup") (eq $.Values.backup.mode "continuous")) }}{{ $_ := set $labels "akkakv/listens" "true" }}{{ end -}}
{{- $annotations := dict "kubectl.kubernetes.io/default-container" "akkakv" -}}
{{- if $isServer }}{{ $_ := set $annotations "checksum/config" (include "akkakv.config" . | sha256sum) }}{{ end -}}
metadata:
  labels: {{- merge $labels ($pod.labels | default dict) | toYaml | nindent 4 }}
  annotations: {{- merge $annotations ($pod.annotations | default dict) | toYaml | nindent 4 }}
spec:
  # The environment variables that Kubernetes adds for a Service named akkakv-… would be mistaken for settings.
  enableServiceLinks: false
  automountServiceAccountToken: false
  {{- with $.Values.image.pullSecrets }}
  imagePullSecrets:
    {{- range . }}
    - name: {{ quote . }}
    {{- end }}
  {{- end }}
  {{- if $isServer }}
  {{- $_ := set $pod "affinity" (merge ($pod.affinity | default dict) (ternary dict (include "akkakv.hostSpread" . | fromYaml) (hasKey ($pod.affinity | default dict) "podAntiAffinity"))) }}
  topologySpreadConstraints:
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (eq $.Values.spread.zones "required") }}
      labelSelector:
        matchLabels: {{- include "akkakv.selector" . | nindent 10 }}
      {{- if eq $component "router" }}
      matchLabelKeys: [pod-template-hash]
      {{- end }}
  {{- end }}
  {{- range $key, $value := omit $pod "labels" "annotations" "env" }}
  {{- if $value }}{{ dict $key $value | toYaml | nindent 2 }}{{ end }}
  {{- end }}
{{- end }}

{{/* Uses anti-affinity instead of a second spread constraint, because the scheduler ignores all spread constraints on nodes without a zone label. For routers
     it is never required: a new router must be able to run beside the one that it replaces. */}}
{{- define "akkakv.hostSpread" -}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "akkakv.selector" . | fromYaml)) -}}
podAntiAffinity:
  {{- if and (eq (first .).Values.spread.hosts "required") (ne (last .) "router") }}
  requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
  {{- else }}
  preferredDuringSchedulingIgnoredDuringExecution: [{weight: 50, podAffinityTerm: {{ toJson $term }}}]
  {{- end }}
{{- end }}

{{/* A container without its name and command. An optional middle argument names the component whose archive it uses. */}}
{{- define "akkakv.container" -}}
{{- $ := first . -}}
{{- $component := last . -}}
{{- $store := get $.Values (index . 1) -}}
image: {{ printf "%s:%s" $.Values.image.repository ($.Values.image.tag | default $.Chart.AppVersion | toString) | quote }}
imagePullPolicy: {{ $.Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
resources: {{- (get $.Values $component).resources | default dict | toYaml | nindent 2 }}
{{- with ($store.s3).existingSecret }}
envFrom:
  - secretRef: {name: {{ quote . }}}
{{- end }}
env:
  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
  - {name: POD_NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
  - {name: POD_ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
  {{- if eq $.Values.mode "cluster" }}
  - {name: SENTINELS, value: {{ include "akkakv.sentinels" (list $ (printf ".%s" (include "akkakv.domain" $))) | fromJsonArray | join " " | quote }}}
  {{- end }}
  {{- with ($store.s3).endpoint }}
  - {name: AWS_ENDPOINT_URL, value: {{ quote . }}}
  {{- end }}
  {{- with ($store.s3).region }}
  - {name: AWS_REGION, value: {{ quote . }}}
  {{- end }}
  {{- with (include "akkakv.podValues" . | fromJson).env }}{{ toYaml . | nindent 2 }}{{ end }}
volumeMounts:
  - {name: chart, mountPath: /chart, readOnly: true}
  - {name: data, mountPath: /data}
  - {name: tmp, mountPath: /tmp}
  {{- range $path, $_ := include "akkakv.secrets" . | fromYaml }}
  - {name: {{ include "akkakv.secretVolume" $path }}, mountPath: /secrets/{{ $path }}, readOnly: true}
  {{- end }}
  {{- if $store.existingClaim }}
  - {name: archive, mountPath: /archive{{ if eq (index . 1) "restore" }}, readOnly: true{{ end }}}
  {{- end }}
{{- end }}

{{/* Maps mount directories to Secrets. Each Secret is mounted whole, so that changed and new keys reach a running pod. */}}
{{- define "akkakv.secrets" -}}
{{- $ := first . -}}
internal: {{ include "akkakv.internalSecret" $ | quote }}
{{- with $.Values.tls.existingSecret }}
tls: {{ quote . }}
{{- end }}
{{- if eq (last .) "data" }}
clients/default: {{ include "akkakv.authSecret" $ | quote }}
{{- range $name, $user := $.Values.auth.users }}
clients/{{ $name }}: {{ quote $user.existingSecret }}
{{- end }}
{{- end }}
{{- end }}

{{/* User names are hashed, because not every user name is a valid volume name. */}}
{{- define "akkakv.secretVolume" -}}
{{ ternary (printf "user-%s" (sha256sum . | trunc 8)) . (contains "/" .) }}
{{- end }}

{{/* Takes the arguments of akkakv.container. */}}
{{- define "akkakv.volumes" -}}
{{- $ := first . -}}
- {name: chart, configMap: {name: {{ include "akkakv.name" $ }}-config, defaultMode: 0555}}
- {name: tmp, emptyDir: {}}
{{- if not (include "akkakv.claims" .) }}
- {name: data, emptyDir: {}}
{{- end }}
{{- range $path, $secret := include "akkakv.secrets" . | fromYaml }}
- {name: {{ include "akkakv.secretVolume" $path }}, secret: {secretName: {{ quote $secret }}}}
{{- end }}
{{- with (get $.Values (index . 1)).existingClaim }}
- {name: archive, persistentVolumeClaim: {claimName: {{ quote . }}}}
{{- end }}
{{- end }}

{{- define "akkakv.claims" -}}
{{- $persistence := (get (first .).Values (last .)).persistence -}}
{{- if and $persistence (dig "enabled" true $persistence) -}}
volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      {{- with $persistence.storageClass }}
      storageClassName: {{ quote . }}
      {{- end }}
      resources: {requests: {storage: {{ quote $persistence.size }}}}
{{- end -}}
{{- end }}

{{/* A server's container, without the thresholds of its readiness probe, which the caller appends. /health/live answers while data are loading, so no startup
     probe is needed. */}}
{{- define "akkakv.server" -}}
name: akkakv
command: [/chart/start, {{ last . }}]
{{ include "akkakv.container" . }}
ports:
  - {name: redis, containerPort: {{ ternary 26379 6379 (eq (last .) "sentinel") }}}
  - {name: http, containerPort: 8080}
  {{- if eq (first .).Values.mode "cluster" }}
  - {name: cluster, containerPort: 7100}
  {{- end }}
livenessProbe:
  httpGet: {path: /health/live, port: http}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 12
readinessProbe:
  httpGet: {path: /health/ready, port: http}
  periodSeconds: 2
  timeoutSeconds: 3
{{- end }}

{{/* The values that akkakv.checkCluster compares at the next upgrade. Takes $. */}}
{{- define "akkakv.layoutAnnotations" -}}
akkakv/chart: {{ .Release.Name }}/{{ .Chart.Name }}
akkakv/layout: {{ include "akkakv.layout" . | quote }}
akkakv/tls: {{ ternary "off" "on" (empty .Values.tls.existingSecret) | quote }}
{{- end }}

{{/* Takes .Values.backup or .Values.restore. */}}
{{- define "akkakv.archive" -}}
{{ ternary .archive (printf "/archive/%s" .archive) (empty .existingClaim) | quote }}
{{- end }}

{{- define "akkakv.restoreArguments" -}}
[{{ include "akkakv.archive" .Values.restore }}{{ with .Values.restore.at }}, --at, {{ quote . }}{{ end }}]
{{- end }}
