# docs/guides/kubernetes.md is the manual of this chart.

# cluster: data nodes with a quorum, sentinels and routers. single: one pod without failover, for development. Cannot be changed after installation.
mode: cluster

# No image is published. Build it with: docker build -f docker/Dockerfile -t localhost/akkakv:1.1.0 .
image:
  repository: localhost/akkakv
  # Empty: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of image pull Secrets.
  pullSecrets: []

# The prefix of all names. Empty: RELEASE-akkakv. Nodes know each other by DNS names, so this and clusterDomain cannot be changed after installation.
fullnameOverride: ""
clusterDomain: cluster.local

redisVersion: "8.8"
# More settings for all roles, as HOCON; see hocon/reference.conf. Each role also has its own "config". A change restarts the affected pods.
config: ""

auth:
  # The default user's password. Empty: keep the current one, or generate one. After a change the old one works until you retire it.
  password: ""
  # Instead of password: a Secret with the key "password".
  #   kubectl create secret generic kv-clients --from-literal=password=$(openssl rand -hex 16)
  existingSecret: ""
  # A Secret with the keys "password" and "cluster-secret", with which the pods log in to each other. Empty: generated.
  existingInternalSecret: ""
  # More users, each with ACL rules and a Secret with the key "password". A change rolls the data pods; ACL SETUSER does not.
  #   shop: {rules: "~shop:* +@all -@dangerous", existingSecret: shop-redis}
  users: {}

tls:
  # A Secret with tls.crt, tls.key and ca.crt. It turns TLS on for all ports but HTTP. Pods load a renewed certificate by themselves. They use it
  # as servers and as clients, and check each other's authority, but not names. A new authority takes several steps: docs/guides/rotation.md.
  # The spec of a cert-manager Certificate for the release kv in the namespace shop:
  #   secretName: kv-tls
  #   issuerRef: {name: my-private-authority}
  #   usages: [digital signature, key encipherment, server auth, client auth]
  #   dnsNames:
  #     - kv-akkakv.shop.svc.cluster.local             # and any shorter name that clients use
  #     - kv-akkakv-data.shop.svc.cluster.local        # these two for libraries for Redis Cluster
  #     - "*.kv-akkakv-nodes.shop.svc.cluster.local"
  existingSecret: ""
  # Whether clients must show a certificate.
  authClients: false

data:
  # The number of data pods. Empty: nodesPerShard at installation, then the current number, so that an upgrade does not undo `kubectl scale`. Nodes that are too
  # few for another shard are spares.
  replicas:
  # 3 or 5. Cannot be changed after installation.
  nodesPerShard: 3
  # A share of the memory limit, or a size. The rest is for the runtime (about 200 MB), the stream that a slow replica or backup has not read (up to 256 MB),
  # slot moves, and values that change during a snapshot, which at worst are all of them. With the defaults and a slow replica, a pod has reached 1.7 GiB under
  # `redis-benchmark -t set -r 100000000 -d 100000 -c 2`. Raise the share only for large limits and data that change slowly.
  maxMemory: 40%
  evictionPolicy: noeviction
  # With "always", a shard recovers automatically after a majority of its nodes lose power.
  appendfsync: everysec
  # How long a stopping node may take to move its slots to other shards, and then to save its data. The pod's grace period is the sum of both.
  leaveTimeoutSeconds: 300
  saveTimeoutSeconds: 60
  persistence:
    # Persistence can be turned off only in single mode.
    enabled: true
    size: 8Gi
    # Empty: the default StorageClass.
    storageClass: ""
  # The request covers a full node at rest: docs/reference/resources.md.
  resources:
    requests: {cpu: 100m, memory: 1280Mi}
    limits: {memory: 2Gi}
  config: ""
  # Overrides of the top-level "pod".
  pod: {}

sentinel:
  # 3 or 5. Cannot be changed after installation.
  replicas: 3
  # A master that does not answer for this long is failed over. Keep it below 5s, which is how long routers let requests wait.
  downAfter: 2s
  persistence:
    size: 1Gi
    storageClass: ""
  resources:
    requests: {cpu: 50m, memory: 192Mi}
    limits: {memory: 384Mi}
  config: ""
  pod: {}

router:
  replicas: 2
  # The memory limit for the requests and replies that a router holds. Keep it at about a quarter of the container's memory limit.
  maxBytes: 256mb
  # How long a stopping router goes on accepting clients, while it is taken out of the Service.
  preStopSeconds: 5
  drainTimeoutSeconds: 8
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 1Gi}
  config: ""
  pod: {}

# The address for clients.
service:
  type: ClusterIP
  port: 6379
  clusterIP: ""
  annotations: {}

# Limits who can connect to the pods, if your network plugin enforces such policies. Both lists have the form of a NetworkPolicy's "from".
networkPolicy:
  enabled: false
  # Who may connect to port 6379. Empty: all pods of this namespace. Behind a LoadBalancer or NodePort, add an ipBlock.
  clients: []
  # Who may read the page and the metrics on port 8080. Empty: only the release's own pods. For a Prometheus in the namespace "monitoring":
  #   [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  monitoring: []

# The sentinels spread each shard over the pods' zones. A pod's zone is the first of these, and stays until the pod restarts:
# 1. its label topology.kubernetes.io/zone, which Kubernetes copies from the node since 1.35;
# 2. its node's entry in nodes, or the label that lookup has found;
# 3. the zone in which its volume was last used;
# 4. its node's name.
zones:
  # Helm reads the nodes' labels at each installation and upgrade. You need the right to list nodes.
  lookup: false
  # Zones by node name.
  nodes: {}

# How each role's pods are spread over zones and hosts. preferred: where possible. required: a pod stays pending if it cannot be spread.
# A volume usually ties its pod to the first zone for good. So with three zones, install with zones: required and a storage class with WaitForFirstConsumer.
spread:
  zones: preferred
  hosts: preferred

disruptionBudgets:
  enabled: true

backup:
  # none, scheduled (a CronJob) or continuous (a follower that archives every write). To start a scheduled one at once, and to list what a continuous one
  # can restore (add --endpoint URL for a server other than Amazon's):
  #   kubectl create job now --from cronjob/kv-akkakv-backup
  #   kubectl exec deployment/kv-akkakv-backup -- akkakv backup list s3://backups/shop
  mode: none
  # s3://bucket/prefix, or a directory in the volume of existingClaim.
  archive: ""
  existingClaim: ""
  s3:
    # For a server other than Amazon's.
    endpoint: ""
    region: ""
    # A Secret whose keys become environment variables: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY. For an IAM role, set pod.serviceAccountName instead.
    existingSecret: ""
  # The cron schedule, in UTC.
  schedule: "0 3 * * *"
  # A scheduled backup that takes longer fails, so that the next one can start.
  timeoutSeconds: 21600
  retention: 7d
  maxPause: 10ms
  # How often a continuous backup stores new writes, up to 60s; empty: 500ms. A longer interval makes fewer billed requests.
  interval: ""
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 1Gi}
  pod: {}

# Restores a backup into a new release before it serves clients. It has no effect on volumes that have already served clients.
restore:
  # s3://bucket/prefix, or a path in the volume of existingClaim: an archive, an RDB file or a directory of them. Empty: no restore.
  archive: ""
  # The time to restore to, such as "2026-03-01T14:05:09Z". Empty: the newest restore point.
  at: ""
  existingClaim: ""
  s3:
    endpoint: ""
    region: ""
    existingSecret: ""
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 1Gi}
  pod: {}

# For the Prometheus operator.
metrics:
  serviceMonitor:
    enabled: false
    interval: 15s
  # The rules of files/alerts.yaml. They need the ServiceMonitor.
  alerts:
    enabled: false
  # The labels by which your Prometheus selects the ServiceMonitor and the alert rules.
  labels: {}

# For all pods. A key in a role's "pod" replaces the same key here.
pod:
  labels: {}
  annotations: {}
  env: []
  nodeSelector: {}
  tolerations: []
  # A podAntiAffinity given here replaces the one that spread.hosts generates.
  affinity: {}
  priorityClassName: ""
  serviceAccountName: ""
  securityContext:
    runAsNonRoot: true
    runAsUser: 1654
    runAsGroup: 1654
    fsGroup: 1654
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
