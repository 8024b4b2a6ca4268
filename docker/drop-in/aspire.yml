# The container as Aspire's AddRedis starts it.
services:
  redis:
    image: ${AKKAKV_IMAGE}
    environment: { REDIS_PASSWORD: from-the-environment }
    entrypoint: /bin/sh
    command: ["-c", "redis-server --requirepass $$REDIS_PASSWORD --save 60 1"]
    volumes: ["data:/data"]
    healthcheck:
      test: ["CMD-SHELL", "redis-cli -a $$REDIS_PASSWORD ping | grep PONG"]
      interval: 1s
      retries: 30
volumes: { data: }
