# Runs as a custom user, and only the data volume is writable.
services:
  redis:
    image: ${AKKAKV_IMAGE}
    user: "999:999"
    read_only: true
    cap_drop: [ALL]
    tmpfs: ["/data:uid=999,gid=999"]
    entrypoint: redis-server
    command: --appendonly yes
    healthcheck:
      test: ["CMD-SHELL", "redis-cli set a b | grep OK"]
      interval: 1s
      retries: 30
