"""Jobs for jobQueues.test.ts. `python3 celeryJobs.py FIRST END` adds some, and `celery worker` works on them."""
import os
import sys
import time
from pathlib import Path

from celery import Celery, chord

app = Celery(broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])
marks = Path(os.environ["MARKS"])


@app.task(name="fail_once", autoretry_for=(RuntimeError,), default_retry_delay=1, acks_late=True)
def fail_once(job, text):
    mark = marks / str(job)
    if mark.exists():
        return text

    mark.touch()
    time.sleep(0.1)
    raise RuntimeError("the first attempt fails")


@app.task(name="finish", acks_late=True)
def finish(texts, job):
    (marks / f"{job}.done").write_text(str(len(texts[0])))


if __name__ == "__main__":
    # A chord keeps the results of its tasks as members of a sorted set.
    for job in range(int(sys.argv[1]), int(sys.argv[2])):
        chord([fail_once.s(job, "x" * 50_000)])(finish.s(job))
