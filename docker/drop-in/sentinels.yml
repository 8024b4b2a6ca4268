services:
  redis-master:
    image: ${AKKAKV_IMAGE}
    command: redis-server
  redis-replica:
    image: ${AKKAKV_IMAGE}
    command: redis-server --replicaof redis-master 6379
  sentinel-1: &sentinel
    image: ${AKKAKV_IMAGE}
    command: redis-sentinel /etc/redis/sentinel.conf
    volumes: ["./sentinel.conf:/etc/redis/sentinel.conf:ro"]
    depends_on: [redis-master]
    healthcheck:
      test: ["CMD-SHELL", "redis-cli -p 26379 sentinel ckquorum mymaster | grep '^OK 3'"]
      interval: 1s
      retries: 40
  sentinel-2: *sentinel
  sentinel-3:
    <<: *sentinel
    command: valkey-sentinel /etc/redis/sentinel.conf
