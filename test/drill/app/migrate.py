import json
import time

from database import query

with open('release.json') as file:
    defects = json.load(file)['defects']

print('migrating', flush=True)
query('create table if not exists orders (name text); create table if not exists overlaps_seen ()')

if 'migration is slow' in defects:
    query('insert into overlaps_seen select where not pg_try_advisory_lock(1); select pg_sleep(5)')
if 'migration hangs' in defects:
    time.sleep(3600)
