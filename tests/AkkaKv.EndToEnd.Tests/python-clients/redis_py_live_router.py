"""redis-py as a Sentinel and as a Cluster client of akkakv start.

Usage: redis_py_live_router.py PASSWORD HOST...   Prints "working", and "done" once both have written again after a line of input.
"""
import sys
import time

import redis
from redis.cluster import ClusterNode, RedisCluster
from redis.sentinel import Sentinel

password, *hosts = sys.argv[1:]
sentinel = Sentinel([(host, 26379) for host in hosts], sentinel_kwargs={"password": password}, password=password)
cluster = RedisCluster(startup_nodes=[ClusterNode(host, 6379) for host in hosts], password=password, dynamic_startup_nodes=False)
clients = [sentinel.master_for("mymaster"), sentinel.slave_for("mymaster"), cluster]
assert len(cluster.get_nodes()) == 1

for number, client in enumerate(clients):
    assert client.set(f"redis-py:{number}", "before")
print("working", flush=True)
sys.stdin.readline()

deadline = time.monotonic() + 60
for number, client in enumerate(clients):
    while True:
        try:
            assert client.get(f"redis-py:{number}") == b"before"
            assert client.set(f"redis-py:after:{number}", "after")
            break
        except (redis.ConnectionError, redis.exceptions.RedisClusterException):
            if time.monotonic() > deadline:
                raise
            time.sleep(0.1)
print("done")
