# The volume already holds an append-only file that a Redis container wrote. The user of Redis's image owns it.
services:
  redis:
    image: ${AKKAKV_IMAGE}
    command: redis-server --appendonly yes
    volumes: ["${REDIS_DATA}:/data"]
    healthcheck:
      test: ["CMD-SHELL", "redis-cli get written-by | grep redis-server"]
      interval: 1s
      retries: 30
