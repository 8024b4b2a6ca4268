services:
  master:
    image: ${AKKAKV_IMAGE}
    command: redis-server --requirepass x --masterauth x
    healthcheck:
      test: ["CMD-SHELL", "redis-cli -a x set a b | grep OK"]
      interval: 1s
      retries: 30
  replica:
    image: ${AKKAKV_IMAGE}
    command: valkey-server --slaveof master 6379 --requirepass x
    environment:
      VALKEY_EXTRA_FLAGS: "--primaryauth x"
    healthcheck:
      test: ["CMD-SHELL", "valkey-cli -a x get a | grep b"]
      interval: 1s
      retries: 40
