"""Stores orders in PostgreSQL, and enqueues tasks for the worker."""
import os

from redis import Redis

from database import query
from server import serve

queue = Redis.from_url(os.environ['REDIS_URL'])

reads = {'/orders': lambda: query('select name from orders')}
writes = {
    '/orders': lambda name: query('insert into orders values (%s)', name),
    '/tasks': lambda name: queue.lpush('waiting', name),
}
serve('web', reads, writes)
