"""A Celery application for JobFrameworkTests. As a program it is the producer; JobFramework.cs describes input and output."""
import os
import sys

import celery
import redis

app = celery.Celery('jobs', broker=os.environ['REDIS_URL'])


@app.task(name='record')
def record(job):
    with open(os.environ['JOB_LOG'], 'a') as log:
        log.write(f'{job}\n')


if __name__ == '__main__':
    for line in sys.stdin:
        record.delay(line.strip())
    server = redis.from_url(os.environ['REDIS_URL'])
    print(f"unfinished: {server.llen('celery') + server.hlen('unacked')}")
