"""Writes through a stock RQ worker (shared/jobs.py). With the argument `worker`, this program is that worker.

RQ forks for each job. A worker that starts here has imported the job's module, so that not every fork has to.
"""

import os
import socket
import sys

import jobs
from jobs import HOST, PASSWORD, PORT
from redis import Redis
from rq import Queue, Retry, cli
from rq.worker_pool import WorkerPool

QUEUE = os.environ["RUN"]

if os.environ["CONFIG"] == "recommended":
    # docs:begin
    # for queues and workers; unlike Redis.from_url(), Redis() sends a command again on a new connection
    connection = Redis(
        host=HOST,
        port=PORT,
        password=PASSWORD,
        socket_connect_timeout=1,
        # Linux closes the connection if the node is silent for 2 s, also while the worker waits for a job
        socket_keepalive=True,
        socket_keepalive_options={socket.TCP_KEEPIDLE: 1, socket.TCP_KEEPINTVL: 1, socket.TCP_USER_TIMEOUT: 2000},
    )
    options = {"retry": Retry(max=3)}  # for enqueue()

    def work() -> None:
        # in place of `rq worker`; the pool replaces a worker that has exited
        WorkerPool([QUEUE], connection=connection, num_workers=1).start()
    # docs:end
else:
    connection, options = Redis.from_url(jobs.URL), {}

    def work() -> None:
        cli.main(["worker", "--url", jobs.URL, QUEUE])


if sys.argv[1:] == ["worker"]:
    work()
else:
    queue = Queue(QUEUE, connection=connection)
    jobs.main([__file__, "worker"], lambda key, value: queue.enqueue(jobs.set_key, key, value, **options))
