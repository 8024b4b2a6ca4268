"""An RQ job for JobFrameworkTests. As a program it is the producer; JobFramework.cs describes input and output."""
import os
import sys

import redis
import rq


def record(job):
    with open(os.environ['JOB_LOG'], 'a') as log:
        log.write(f'{job}\n')


if __name__ == '__main__':
    server = redis.from_url(os.environ['REDIS_URL'])
    queue = rq.Queue(connection=server)
    for line in sys.stdin:
        queue.enqueue('rq_jobs.record', line.strip())
    taken = server.llen(queue.intermediate_queue_key) + queue.started_job_registry.count
    print(f'unfinished: {queue.count + taken + queue.failed_job_registry.count}')
    print(f'queued: {queue.count}, taken: {taken}, of those started: {queue.started_job_registry.count}')
