# Three machines of `akkakv start`, with a quorum, append-only files, a password, and TLS between them:
#   docker compose -f docker/docker-compose.cluster.yml up --build -d
#   export REDISCLI_AUTH=$(docker compose -f docker/docker-compose.cluster.yml exec -T machine-1 cat /data/password)
#   redis-cli -p 7001 set greeting hello       # or port 7002 or 7003
#
# Once the cluster exists, make sure that machine-1 never founds a second one:
#   echo MACHINE_1_OPTIONS=--no-new-cluster >> docker/.env
#
# The others read the token from the first machine's volume, at their first start only. If that volume is lost, give machine-1 the options --join and --token-file
# too.

x-machine: &machine
  image: ${AKKAKV_IMAGE:-akkakv:latest}
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # A joining machine exits while the token does not exist yet.
  restart: unless-stopped
  stop_grace_period: 1m
  healthcheck:
    # A machine listens only on its own address.
    test: ["CMD-SHELL", "/app/akkakv ping $$(hostname -i)"]
    interval: 10s
    timeout: 8s
    retries: 6
    start_period: 20s
  # The data may take 60 % of this.
  mem_limit: ${MACHINE_MEMORY:-1g}

services:
  machine-1:
    <<: *machine
    build:
      context: ..
      dockerfile: docker/Dockerfile
      args:
        SDK_IMAGE: ${SDK_IMAGE:-mcr.microsoft.com/dotnet/sdk:11.0}
        RUNTIME_IMAGE: ${RUNTIME_IMAGE:-mcr.microsoft.com/dotnet/runtime:11.0}
        PUBLISHED: ${PUBLISHED:-}
    command: start --data-dir /data --advertise 172.30.72.11 ${MACHINE_1_OPTIONS:-}
    ports: ["127.0.0.1:7001:6379"]
    volumes: ["machine-1:/data"]
    networks: { akkakv: { ipv4_address: 172.30.72.11 } }

  machine-2:
    <<: *machine
    depends_on: [machine-1]
    command: start --data-dir /data --advertise 172.30.72.12 --join 172.30.72.11 --token-file /first/join-token
    ports: ["127.0.0.1:7002:6379"]
    volumes: ["machine-2:/data", "machine-1:/first:ro"]
    networks: { akkakv: { ipv4_address: 172.30.72.12 } }

  machine-3:
    <<: *machine
    depends_on: [machine-1]
    command: start --data-dir /data --advertise 172.30.72.13 --join 172.30.72.11 --token-file /first/join-token
    ports: ["127.0.0.1:7003:6379"]
    volumes: ["machine-3:/data", "machine-1:/first:ro"]
    networks: { akkakv: { ipv4_address: 172.30.72.13 } }

volumes:
  machine-1:
  machine-2:
  machine-3:

networks:
  akkakv:
    ipam:
      config:
        - subnet: 172.30.72.0/24
