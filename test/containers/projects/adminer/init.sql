create extension vector;
create role clerk login password 'example';
create table places (name text, place vector(2));
create index on places using hnsw (place vector_l2_ops);
grant all on places to clerk;
