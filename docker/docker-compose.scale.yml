# Any number of data nodes. The sentinels assign them to shards and move slots to them, while clients keep working:
#   docker compose -f docker/docker-compose.scale.yml up --build -d                # one master with two replicas
#   redis-cli -p 7000 set greeting hello
#   docker compose -f docker/docker-compose.scale.yml up -d --scale data=6         # another master takes half of the keys
#   docker compose -f docker/docker-compose.scale.yml up -d --scale data=3         # and gives them back before it stops
# http://127.0.0.1:7040/ is the status page. Works with docker-compose 1.29 as well. The shared settings are in hocon/scale.conf.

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
  command: ["node", "/etc/akkakv/scale.conf"]
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  stop_grace_period: 15s

x-sentinel: &sentinel
  <<: *node
  healthcheck: &health
    test: ["CMD", "/app/akkakv", "ping", "127.0.0.1:26379"]
    interval: 5s
    timeout: 4s
    retries: 6
    start_period: 10s

services:
  data:
    <<: *node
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
    # Use 6 to start with two shards.
    scale: 3
    # Each container has its own directory in this volume, named after its address.
    volumes: ["data:/data"]
    networks: [akkakv]
    # Time for a node to move its slots to other shards before it is killed.
    stop_grace_period: 5m
    healthcheck:
      <<: *health
      test: ["CMD", "/app/akkakv", "ping", "127.0.0.1:6379"]

  sentinel-1:
    <<: *sentinel
    environment: { <<: *secret, AKKAKV_ROLES: sentinel, AKKAKV_NAME: sentinel-1 }
    volumes: ["sentinel-1:/data"]
    networks: { akkakv: { ipv4_address: 172.30.71.21 } }

  sentinel-2:
    <<: *sentinel
    environment: { <<: *secret, AKKAKV_ROLES: sentinel, AKKAKV_NAME: sentinel-2 }
    volumes: ["sentinel-2:/data"]
    networks: { akkakv: { ipv4_address: 172.30.71.22 } }

  sentinel-3:
    <<: *sentinel
    environment: { <<: *secret, AKKAKV_ROLES: sentinel, AKKAKV_NAME: sentinel-3 }
    volumes: ["sentinel-3:/data"]
    networks: { akkakv: { ipv4_address: 172.30.71.23 } }

  router:
    <<: *node
    environment: { <<: *secret, AKKAKV_ROLES: gateway, AKKAKV_NAME: router }
    ports: ["127.0.0.1:${ROUTER_PORT:-7000}:6380", "127.0.0.1:${PAGE_PORT:-7040}:8080"]
    volumes: ["router:/data"]
    networks: { akkakv: { ipv4_address: 172.30.71.31 } }
    healthcheck:
      <<: *health
      test: ["CMD", "/app/akkakv", "ping", "127.0.0.1:6380"]

volumes:
  data:
  sentinel-1:
  sentinel-2:
  sentinel-3:
  router:

networks:
  akkakv:
    ipam:
      config:
        # Sentinels and router have fixed addresses, data nodes get theirs from this range.
        - subnet: 172.30.71.0/24
          ip_range: 172.30.71.128/25
