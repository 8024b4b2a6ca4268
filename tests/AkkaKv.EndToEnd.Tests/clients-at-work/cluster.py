"""redis-py in cluster mode increments keys on all shards while their masters change. Input and output are as in node-clients/cluster.mjs.

Usage: cluster.py PORT...
"""
import sys
import threading
import time

import redis
from redis.cluster import ClusterNode, RedisCluster

client = RedisCluster(startup_nodes=[ClusterNode('127.0.0.1', int(port)) for port in sys.argv[1:]], cluster_error_retry_attempts=20)
keys = [f'cluster:redis-py:{index}' for index in range(10)]
counted = dict.fromkeys(keys, 0)
errors = []
is_over = False


def count(key):
    while not is_over:
        try:
            client.incr(key)
            counted[key] += 1
        except redis.RedisError as error:
            errors.append(f'{type(error).__name__}: {error}')
            time.sleep(0.02)
        time.sleep(0.005)


def progress():
    before = dict(counted)
    while any(counted[key] < before[key] + 3 for key in keys):
        time.sleep(0.01)


workers = [threading.Thread(target=count, args=(key,)) for key in keys]
for worker in workers:
    worker.start()
progress()
print('0: counting', flush=True)
for number, _ in enumerate(sys.stdin, 1):
    progress()
    print(f'{number}: counting, errors: {"; ".join(sorted(set(errors))) or "none"}', flush=True)
    errors.clear()
is_over = True
for worker in workers:
    worker.join()
for key in keys:
    assert int(client.get(key)) >= counted[key], f'{key}: an acknowledged count is lost'
print('done', flush=True)
