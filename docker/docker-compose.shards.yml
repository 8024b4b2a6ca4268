# Two shards, each a master with two replicas, under the same sentinels and behind the same router:
#   docker compose -f docker/docker-compose.yml -f docker/docker-compose.shards.yml up --build
# Redis Cluster clients connect to the data nodes, from inside the network; other clients connect to the router.
# docker-compose.yml lists the settings to change for real use; add them to x-shards too.

x-shards: &shards
  AKKAKV_SHARDS: 172.30.70.11:6379 172.30.70.12:6379 172.30.70.13:6379,172.30.70.14:6379 172.30.70.15:6379 172.30.70.16:6379
  AKKAKV_REPLICATION_QUORUM_NODES: "*"
  CLUSTER_SECRET: ${CLUSTER_SECRET:-only-for-trying-out}

x-data: &data
  image: ${AKKAKV_IMAGE:-akkakv:latest}
  command: ["node", "/etc/akkakv/compose.conf"]
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  stop_grace_period: 15s
  healthcheck:
    test: ["CMD", "/app/akkakv", "ping", "127.0.0.1:6379"]
    interval: 5s
    timeout: 4s
    retries: 6
    start_period: 10s

services:
  data-1: { environment: { <<: *shards } }
  data-2: { environment: { <<: *shards } }
  data-3: { environment: { <<: *shards } }
  sentinel-1: { environment: { <<: *shards } }
  sentinel-2: { environment: { <<: *shards } }
  sentinel-3: { environment: { <<: *shards } }
  router: { environment: { <<: *shards } }

  data-4:
    <<: *data
    environment:
      <<: *shards
      AKKAKV_ROLES: data
      AKKAKV_NAME: data-4
      AKKAKV_GATEWAY_ANNOUNCE_HOST: 172.30.70.14
      AKKAKV_CLUSTER_ANNOUNCE_HOST: 172.30.70.14
    volumes: ["data-4:/data"]
    networks: { akkakv: { ipv4_address: 172.30.70.14 } }

  data-5:
    <<: *data
    environment:
      <<: *shards
      AKKAKV_ROLES: data
      AKKAKV_NAME: data-5
      AKKAKV_GATEWAY_ANNOUNCE_HOST: 172.30.70.15
      AKKAKV_CLUSTER_ANNOUNCE_HOST: 172.30.70.15
    volumes: ["data-5:/data"]
    networks: { akkakv: { ipv4_address: 172.30.70.15 } }

  data-6:
    <<: *data
    environment:
      <<: *shards
      AKKAKV_ROLES: data
      AKKAKV_NAME: data-6
      AKKAKV_GATEWAY_ANNOUNCE_HOST: 172.30.70.16
      AKKAKV_CLUSTER_ANNOUNCE_HOST: 172.30.70.16
    volumes: ["data-6:/data"]
    networks: { akkakv: { ipv4_address: 172.30.70.16 } }

volumes:
  data-4:
  data-5:
  data-6:
