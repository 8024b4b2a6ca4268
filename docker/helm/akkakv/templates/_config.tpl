{{/* The configuration of each role. POD_NAME and POD_IP come from the pod, CLIENT_SECRETS from files/scripts/start. */}}

{{- define "akkakv.config.port" -}}
host = "0.0.0.0", {{ if (first .).Values.tls.existingSecret }}port = 0, tls-port{{ else }}port{{ end }} = {{ last . }}
{{- end }}

{{/* Takes (list $ SUFFIX), and gives the names of the sentinels' pods with that suffix. */}}
{{- define "akkakv.sentinels" -}}
{{- $ := first . -}}
{{- $suffix := last . -}}
{{- $names := list -}}
{{- range until (int $.Values.sentinel.replicas) -}}
  {{- $names = append $names (printf "%s-sentinel-%d%s" (include "akkakv.name" $) . $suffix) -}}
{{- end -}}
{{ toJson $names }}
{{- end }}

{{- define "akkakv.config.common" -}}
{{- $domain := include "akkakv.domain" . -}}
define.host = ${POD_NAME}".{{ $domain }}"
define.tls = {{ ternary "off" "on" (empty .Values.tls.existingSecret) }}
akkakv {
  name = ${POD_NAME}
  data-dir = "/data"
  redis-version = {{ quote .Values.redisVersion }}
  http { host = "0.0.0.0", port = 8080 }
  {{- if .Values.tls.existingSecret }}
  tls {
    cert-file = "/secrets/tls/tls.crt"
    key-file = "/secrets/tls/tls.key"
    ca-file = "/secrets/tls/ca.crt"
    auth-clients = {{ ternary "yes" "no" .Values.tls.authClients }}
  }
  {{- end }}
  {{- if eq .Values.mode "cluster" }}
  shards = ["*"]
  nodes-per-shard = {{ .Values.data.nodesPerShard }}
  replication.quorum.nodes = ["*"]
  sentinel.voters = {{ include "akkakv.sentinels" (list . "") }}
  cluster {
    host = "0.0.0.0"
    port = 7100
    announce-host = ${define.host}
    seeds = {{ include "akkakv.sentinels" (list . (printf ".%s:7100" $domain)) }}
    secret-file = "/secrets/internal/cluster-secret"
    tls = ${define.tls}
  }
  {{- end }}
}
{{- end }}

{{- define "akkakv.config.data" -}}
define.clients = "/secrets/clients"
define.clients = ${?CLIENT_SECRETS}
akkakv {
  roles = [data]
  gateway {
    {{ include "akkakv.config.port" (list . 6379) }}
    announce-host = ${define.host}
    enable-debug-command = local
    password-file = ${define.clients}"/default/password"
    users.akkakv-internal { rules = "on ~* &* +@all", password-file = "/secrets/internal/password" }
    {{- range $name, $user := .Values.auth.users }}
    users.{{ $name }} { rules = {{ printf "on %s" $user.rules | toRawJson }}, password-file = ${define.clients}"/{{ $name }}/password" }
    {{- end }}
  }
  keyspace { max-memory = {{ quote .Values.data.maxMemory }}, eviction.policy = {{ .Values.data.evictionPolicy }} }
  persistence { appendonly = on, appendfsync = {{ .Values.data.appendfsync }} }
  {{- if eq .Values.mode "cluster" }}
  replication { master-user = akkakv-internal, master-password-file = "/secrets/internal/password", tls = ${define.tls} }
  leave-timeout = {{ int .Values.data.leaveTimeoutSeconds }}s
  {{- end }}
}
{{- end }}

{{- define "akkakv.config.sentinel" -}}
include "restore.conf"
akkakv {
  roles = [sentinel]
  sentinel {
    {{ include "akkakv.config.port" (list . 26379) }}
    announce-host = ${define.host}
    tls-links = ${define.tls}
    password-file = "/secrets/internal/password"
    users.akkakv-internal { rules = "on ~* &* +@all", password-file = "/secrets/internal/password" }
    master-defaults {
      quorum = {{ add1 (div .Values.sentinel.replicas 2) }}
      down-after = {{ .Values.sentinel.downAfter }}
      user = akkakv-internal
      password-file = "/secrets/internal/password"
    }
  }
}
{{- end }}

{{- define "akkakv.config.router" -}}
akkakv {
  roles = [router]
  cluster.announce-host = ${POD_IP}
  router {
    {{ include "akkakv.config.port" (list . 6379) }}
    tls-links = ${define.tls}
    sentinels = {{ include "akkakv.sentinels" (list . (printf ".%s:26379" (include "akkakv.domain" .))) }}
    client-bytes = {{ .Values.router.maxBytes }}
    max-bytes = {{ .Values.router.maxBytes }}
    drain-timeout = {{ int .Values.router.drainTimeoutSeconds }}s
  }
}
{{- end }}

{{/* Takes (list $ ROLE). */}}
{{- define "akkakv.config" -}}
{{- $ := first . -}}
{{ include "akkakv.config.common" $ }}
{{ include (printf "akkakv.config.%s" (last .)) $ }}
{{ $.Values.config }}
{{ (get $.Values (last .)).config }}
{{- end }}
