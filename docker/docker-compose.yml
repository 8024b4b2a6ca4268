# One master, two replicas, three sentinels, one router. Works with `docker compose` and with docker-compose 1.29:
#   docker compose -f docker/docker-compose.yml up --build
#   redis-cli -p 7000 set greeting hello
#   docker compose -f docker/docker-compose.yml stop data-1      # the master; writing through port 7000 goes on
#   http://127.0.0.1:7040/ is the status page; /metrics there and at port 8080 of every container is for Prometheus
#
# The shared settings are in hocon/compose.conf; each container's environment sets its role. IP addresses are fixed, because the sentinels report the nodes'
# addresses to clients, and all sentinels must report the same ones.

# For anything but a trial, use docker-compose.cluster.yml, or change all of these in x-secret:
#   CLUSTER_SECRET                                 export it before you start the containers
#   AKKAKV_GATEWAY_PASSWORD                        there is no password; give the same value to the next two
#   AKKAKV_REPLICATION_MASTER_PASSWORD, AKKAKV_SENTINEL_MASTER_DEFAULTS_PASSWORD
#   AKKAKV_SENTINEL_PASSWORD                       without it, any client in the network can order a failover
#   AKKAKV_KEYSPACE_MAX_MEMORY                     there is no limit; 70% suits a container with a mem_limit
#   AKKAKV_PERSISTENCE_APPENDFSYNC                 always, if two nodes can lose power together
#   AKKAKV_REDIS_VERSION, AKKAKV_GATEWAY_ACL_CATEGORIES      8.8 and redis, for the replies and ACL categories of Redis 8
# Traffic is not encrypted; see TLS in docs/guides/security.md. The HTTP port needs no login.
x-secret: &secret
  CLUSTER_SECRET: ${CLUSTER_SECRET:-only-for-trying-out}

x-node: &node
  image: ${AKKAKV_IMAGE:-akkakv:latest}
  command: ["node", "/etc/akkakv/compose.conf"]
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  stop_grace_period: 15s

x-data: &data
  <<: *node
  healthcheck: &health
    test: ["CMD", "/app/akkakv", "ping", "127.0.0.1:6379"]
    interval: 5s
    timeout: 4s
    retries: 6
    start_period: 10s

x-sentinel: &sentinel
  <<: *node
  healthcheck:
    <<: *health
    test: ["CMD", "/app/akkakv", "ping", "127.0.0.1:26379"]

services:
  data-1:
    <<: *data
    # One service builds the image that all of them use: Compose v2 builds in parallel, and seven builds would compete for the same tag.
    build:
      context: ..
      dockerfile: docker/Dockerfile
      args:
        SDK_IMAGE: ${SDK_IMAGE:-mcr.microsoft.com/dotnet/sdk:11.0}
        RUNTIME_IMAGE: ${RUNTIME_IMAGE:-mcr.microsoft.com/dotnet/runtime:11.0}
        PUBLISHED: ${PUBLISHED:-}
    environment:
      <<: *secret
      AKKAKV_ROLES: data
      AKKAKV_NAME: data-1
      AKKAKV_GATEWAY_ANNOUNCE_HOST: 172.30.70.11
      AKKAKV_CLUSTER_ANNOUNCE_HOST: 172.30.70.11
    volumes: ["data-1:/data"]
    networks: { akkakv: { ipv4_address: 172.30.70.11 } }

  data-2:
    <<: *data
    environment:
      <<: *secret
      AKKAKV_ROLES: data
      AKKAKV_NAME: data-2
      AKKAKV_GATEWAY_ANNOUNCE_HOST: 172.30.70.12
      AKKAKV_CLUSTER_ANNOUNCE_HOST: 172.30.70.12
      AKKAKV_REPLICATION_REPLICAOF: 172.30.70.11:6379
    volumes: ["data-2:/data"]
    networks: { akkakv: { ipv4_address: 172.30.70.12 } }

  data-3:
    <<: *data
    environment:
      <<: *secret
      AKKAKV_ROLES: data
      AKKAKV_NAME: data-3
      AKKAKV_GATEWAY_ANNOUNCE_HOST: 172.30.70.13
      AKKAKV_CLUSTER_ANNOUNCE_HOST: 172.30.70.13
      AKKAKV_REPLICATION_REPLICAOF: 172.30.70.11:6379
    volumes: ["data-3:/data"]
    networks: { akkakv: { ipv4_address: 172.30.70.13 } }

  sentinel-1:
    <<: *sentinel
    environment:
      <<: *secret
      AKKAKV_ROLES: sentinel
      AKKAKV_NAME: sentinel-1
      AKKAKV_SENTINEL_ANNOUNCE_HOST: 172.30.70.21
      AKKAKV_CLUSTER_ANNOUNCE_HOST: 172.30.70.21
    volumes: ["sentinel-1:/data"]
    networks: { akkakv: { ipv4_address: 172.30.70.21 } }

  sentinel-2:
    <<: *sentinel
    environment:
      <<: *secret
      AKKAKV_ROLES: sentinel
      AKKAKV_NAME: sentinel-2
      AKKAKV_SENTINEL_ANNOUNCE_HOST: 172.30.70.22
      AKKAKV_CLUSTER_ANNOUNCE_HOST: 172.30.70.22
    volumes: ["sentinel-2:/data"]
    networks: { akkakv: { ipv4_address: 172.30.70.22 } }

  sentinel-3:
    <<: *sentinel
    environment:
      <<: *secret
      AKKAKV_ROLES: sentinel
      AKKAKV_NAME: sentinel-3
      AKKAKV_SENTINEL_ANNOUNCE_HOST: 172.30.70.23
      AKKAKV_CLUSTER_ANNOUNCE_HOST: 172.30.70.23
    volumes: ["sentinel-3:/data"]
    networks: { akkakv: { ipv4_address: 172.30.70.23 } }

  router:
    <<: *node
    environment:
      <<: *secret
      AKKAKV_ROLES: gateway
      AKKAKV_NAME: router
      AKKAKV_CLUSTER_ANNOUNCE_HOST: 172.30.70.31
    ports: ["127.0.0.1:${ROUTER_PORT:-7000}:6380", "127.0.0.1:${PAGE_PORT:-7040}:8080"]
    volumes: ["router:/data"]
    networks: { akkakv: { ipv4_address: 172.30.70.31 } }
    healthcheck:
      <<: *health
      test: ["CMD", "/app/akkakv", "ping", "127.0.0.1:6380"]

volumes:
  data-1:
  data-2:
  data-3:
  sentinel-1:
  sentinel-2:
  sentinel-3:
  router:

networks:
  akkakv:
    ipam:
      config:
        - subnet: 172.30.70.0/24
