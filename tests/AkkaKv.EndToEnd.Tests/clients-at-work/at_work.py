"""Runs a job queue on a Python library while the master changes. Input and output are as in node-clients/at-work.mjs.

Usage: at_work.py redis-py|rq|celery router PORT | ... sentinel PORT...
"""
import os
import signal
import subprocess
import sys
import threading
import time

import redis
from redis.sentinel import Sentinel

library, way, *ports = sys.argv[1:]
prefix = f'work-{library}-{way}'
addresses = [('127.0.0.1', int(port)) for port in ports]


def connect():
    if way == 'router':
        return redis.Redis(*addresses[0])
    return Sentinel(addresses, socket_timeout=10).master_for('mymaster', socket_timeout=None)


# Behind a router a connection outlasts a failover, so the jobs share a pool.
pool = connect() if way == 'router' else None


def say(text):
    print(text, flush=True)


def finish(number):
    """The job itself: appends its number to the list of finished jobs, which all worker processes share."""
    while True:
        try:
            (pool or connect()).rpush(f'{prefix}:done', number)
            return
        except redis.RedisError:
            time.sleep(0.02)


class RedisPy:
    """A simple job queue on Redis lists."""

    def __init__(self):
        self.client = connect()
        threading.Thread(target=self.work, daemon=True).start()

    def add(self, number):
        self.client.rpush(prefix, number)

    def work(self):
        client = connect()
        while True:
            try:
                taken = client.blpop(prefix, 5)
                if taken:
                    finish(int(taken[1]))
            except redis.RedisError as error:
                say(f'error: worker: {error!r}')
                time.sleep(0.02)


class Rq:
    """RQ with a separate worker process. A worker exits if it loses its connection during a job, and a supervisor thread starts a new one."""

    def __init__(self):
        import rq
        self.queue = rq.Queue(prefix, connection=connect())
        self.ended = 0
        threading.Thread(target=self.supervise, daemon=True).start()

    def supervise(self):
        while True:
            start('rq-worker').wait()
            self.ended += 1

    def add(self, number):
        self.queue.enqueue('at_work.finish', number)


class Celery:
    """Celery with a separate worker process."""

    def __init__(self):
        self.worker = start('celery-worker')

    def add(self, number):
        celery_app().send_task('finish', (number,), retry=False)


def celery_app(made=[]):
    if not made:
        import celery
        if way == 'router':
            broker, options = f'redis://127.0.0.1:{ports[0]}/0', {}
        else:
            broker, options = ';'.join(f'sentinel://127.0.0.1:{port}' for port in ports), {'master_name': 'mymaster'}
        # Jobs that a worker had fetched but not started when it lost its connection are delivered again after this many seconds.
        options['visibility_timeout'] = 8
        # Put all keys in one slot, because the router of a sharded cluster refuses transactions across slots.
        options['global_keyprefix'] = '{celery}:'
        app = celery.Celery('work', broker=broker)
        app.conf.update(
            task_default_queue=prefix, broker_transport_options=options, task_ignore_result=True, worker_hijack_root_logger=False,
            broker_connection_retry_on_startup=True)
        app.task(name='finish')(finish)
        made.append(app)
    return made[0]


def start(role):
    """Starts a worker process. It exits together with this process, even if the test kills this one."""
    environment = {**os.environ, 'PYTHONPATH': os.path.dirname(os.path.abspath(__file__)), 'AT_WORK_ROLE': role}
    return subprocess.Popen([sys.executable, os.path.abspath(__file__), *sys.argv[1:]], env=environment, stdin=subprocess.PIPE, stdout=sys.stdout, stderr=sys.stdout)


def run_worker(role):
    def end_with_parent():
        sys.stdin.read()
        os.kill(os.getpid(), signal.SIGKILL)
    threading.Thread(target=end_with_parent, daemon=True).start()
    if role == 'rq-worker':
        import rq
        sys.modules['at_work'] = sys.modules['__main__']
        take = rq.Queue.dequeue_any.__func__

        def take_or_end(cls, *arguments, **options):
            """If RQ has dequeued a job but cannot read its record, it silently drops the job. Exit the worker instead, so that the loss is counted."""
            try:
                return take(cls, *arguments, **options)
            except redis.RedisError as error:
                if hasattr(error, 'job_id'):
                    os._exit(1)
                raise

        rq.Queue.dequeue_any = classmethod(take_or_end)
        rq.SimpleWorker([prefix], connection=connect()).work()
    else:
        celery_app().worker_main(['worker', '--pool=solo', '--without-gossip', '--without-mingle', '--without-heartbeat', '-l', 'WARNING'])
    say(f'error: the worker of {library} has ended')


def main():
    adder = {'redis-py': RedisPy, 'rq': Rq, 'celery': Celery}[library]()
    state = {'last': 0, 'paused': False}
    # An RQ job takes a dozen commands, so a machine that runs all libraries at once finishes only a few per second.
    pace, waiting_max = (0.2, 3) if library == 'rq' else (0.02, 30)
    added, reader, counter = set(), connect(), connect()

    def let_workers_follow():
        """Waits for the workers to catch up, so that the queue does not keep growing. Without a router a crash may lose jobs, so the wait is short."""
        until = time.monotonic() + (10 if way == 'router' else 1)
        while time.monotonic() < until and not state['paused']:
            try:
                if state['last'] - counter.llen(f'{prefix}:done') < waiting_max:
                    return
            except redis.RedisError:
                pass
            time.sleep(0.05)

    def produce():
        while True:
            if state['last'] % waiting_max == 0:
                let_workers_follow()
            if not state['paused']:
                state['last'] += 1
                number = state['last']
                try:
                    adder.add(number)
                    added.add(number)
                except Exception as error:
                    say(f'error: producer: {error!r}')
            time.sleep(pace)

    def finished():
        while True:
            try:
                return [int(number) for number in reader.lrange(f'{prefix}:done', 0, -1)]
            except redis.RedisError:
                time.sleep(0.02)

    threading.Thread(target=produce, daemon=True).start()
    since_round = ended = 0
    for line in sys.stdin:
        number, kind = line.split()
        if kind == 'end':
            break
        since = state['last']
        while not any(done > since for done in finished()):
            time.sleep(0.02)
        state['paused'] = True
        if kind == 'planned':
            for _ in range(1000):
                done = [one for one in finished() if one > since_round]
                missing = {one for one in added if one > since_round} - set(done)
                # Each RQ worker that exited lost the job that it was running, so that job does not count as missing.
                lost = max(0, len(missing) - (getattr(adder, 'ended', 0) - ended))
                if not lost:
                    break
                time.sleep(0.02)
            say(f'{number}: missing {lost}, twice {len(done) - len(set(done))}')
        since_round, ended = state['last'], getattr(adder, 'ended', 0)
        state['paused'] = False
        say(f'{number}: working')
    say('done')
    os._exit(0)


if __name__ == '__main__':
    if 'AT_WORK_ROLE' in os.environ:
        run_worker(os.environ['AT_WORK_ROLE'])
    else:
        main()
