"""redis-py in cluster mode increments each key named on standard input, and prints the reply or the error. Usage: counter.py redis-py PORT..."""
import logging
import sys

from redis.cluster import ClusterNode, RedisCluster

logging.disable()  # redis-py logs each redirection that it follows.
client = RedisCluster(startup_nodes=[ClusterNode('127.0.0.1', int(port)) for port in sys.argv[2:]])
for line in sys.stdin:
    try:
        print(client.incr(line.strip()), flush=True)
    except Exception as error:
        print(repr(error), flush=True)
