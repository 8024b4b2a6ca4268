# The image's default command, with a volume. Other containers reach the server by its service name.
services:
  redis:
    image: ${AKKAKV_IMAGE}
    volumes: ["data:/data"]
  other:
    image: ${AKKAKV_IMAGE}
    command: sleep 600
    healthcheck:
      test: ["CMD-SHELL", "redis-cli -h redis ping | grep PONG"]
      interval: 1s
      retries: 30
volumes: { data: }
