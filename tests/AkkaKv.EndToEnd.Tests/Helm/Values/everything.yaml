image: {repository: registry.example/akkakv, tag: "1.2", pullSecrets: [registry]}
clusterDomain: example.internal
config: akkakv.log.format = json
auth:
  existingSecret: clients
  existingInternalSecret: internal
  users:
    Shop_1: {rules: "~shop:* &* +@all -@dangerous", existingSecret: shop}
tls: {existingSecret: certificate, authClients: true}
data:
  replicas: 11
  nodesPerShard: 5
  maxMemory: 512mb
  evictionPolicy: allkeys-lfu
  appendfsync: always
  persistence: {storageClass: fast}
  config: |
    akkakv.parameters {
      notify-keyspace-events = "Ex"
    }
  pod:
    nodeSelector: {disk: fast}
sentinel: {replicas: 5, downAfter: 1500ms}
service: {type: LoadBalancer, port: 6380, annotations: {internal: "true"}}
networkPolicy:
  enabled: true
  clients: [{podSelector: {matchLabels: {app: shop}}}]
  monitoring: [{namespaceSelector: {matchLabels: {team: operations}}}]
zones: {lookup: true, nodes: {node1: a}}
spread: {zones: required, hosts: required}
backup:
  mode: continuous
  archive: s3://backups/new
  s3: {endpoint: "http://127.0.0.1:9000", region: test, existingSecret: keys}
  pod: {serviceAccountName: backups}
restore: {archive: old, existingClaim: backups, at: "2026-03-01T14:05:09Z"}
metrics: {serviceMonitor: {enabled: true}, alerts: {enabled: true}, labels: {release: prometheus}}
pod:
  labels: {team: shop}
  annotations: {owner: shop}
  env: [{name: TZ, value: UTC}]
  tolerations: [{key: database, operator: Exists}]
  priorityClassName: high
