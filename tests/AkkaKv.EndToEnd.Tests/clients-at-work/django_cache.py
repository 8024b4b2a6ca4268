"""Rounds on Django's Redis cache for JobFrameworkTests. It is a producer that runs its jobs itself; JobFramework.cs describes input and output."""
import os
import sys

from django.conf import settings

settings.configure(CACHES={'default': {'BACKEND': 'django.core.cache.backends.redis.RedisCache', 'LOCATION': os.environ['REDIS_URL']}})

from django.core.cache import cache

unfinished = 0
for line in sys.stdin:
    values = {f'page:{line.strip()}:{part}': [line, part] for part in range(5)}
    cache.set_many(values)
    found = cache.get_many(values)
    cache.delete_many(values)
    left = cache.get_many(values)
    if found != values or left:
        print(f'error: read {found} after set_many, and {left} after delete_many')
        unfinished += 1
    with open(os.environ['JOB_LOG'], 'a') as log:
        log.write(line)
print(f'unfinished: {unfinished}')
