-- The wiki in PostgreSQL. `revision` is a Revision of examples/wiki/src/storage.ts.
create table pages (
  title text primary key,
  revision json not null,
  terms text[] not null
) with (fillfactor = 70);

create table revisions (
  title text,
  number integer,
  at_ms bigint not null,
  edit_id text not null,
  revision json not null,
  body text not null,
  primary key (title, number),
  unique (title, edit_id)
);
create index on revisions (at_ms);

-- Unlike a GIN index of pages.terms, it returns titles in order, and an edit writes only the terms that changed.
create table postings (
  term text,
  title text,
  primary key (term, title)
);
