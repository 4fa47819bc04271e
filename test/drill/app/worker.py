"""Delivers each task at least once. A task stays in the list `active` until then."""
import os
import time

from redis import Redis, RedisError

import outside

outside.watch_defects('worker')
queue = Redis.from_url(os.environ['REDIS_URL'])

while True:
    try:
        task = queue.lindex('active', -1) or queue.brpoplpush('waiting', 'active', 2)
        if task:
            outside.post('/tasks', task)
            queue.lrem('active', 0, task)
    except RedisError as error:
        print(repr(error))
        time.sleep(1)
