"""Enqueues Celery jobs while a worker completes them, and prints the seconds that this took, for the benchmark "jobs".

Usage: REDISCLI_AUTH=PASSWORD WORKER_HOST=HOST python3 celery_rate.py PORT JOBS
"""
import multiprocessing
import os
import sys
import time
import warnings

import celery

warnings.simplefilter('ignore')
port, jobs = map(int, sys.argv[1:])
login = f"redis://default:{os.environ['REDISCLI_AUTH']}"
app = celery.Celery('rate', broker=f'{login}@127.0.0.1:{port}')
app.conf.broker_read_url = f"{login}@{os.environ['WORKER_HOST']}:{port}"

# A killed worker can leave a job behind, which the next run must not count.
app.conf.task_default_queue = f'rate-{os.getpid()}'
processes = multiprocessing.get_context('fork')
completed = processes.Semaphore(0)


@app.task(name='count')
def count():
    completed.release()


def run(number):
    for _ in range(number):
        count.delay()
    for _ in range(number):
        if not completed.acquire(timeout=60):
            sys.exit('a job was not completed')


worker = processes.Process(target=app.worker_main, args=(['--quiet', 'worker', '--pool=solo', '--without-mingle', '--without-gossip'],), daemon=True)
worker.start()
run(1)
began = time.monotonic()
run(jobs)
print(time.monotonic() - began)
worker.kill()
