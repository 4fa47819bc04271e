from database import query

query('create table if not exists orders (name text)')
