import { shellWord } from '../../src/foundation/base/index.ts';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import type { Files } from '../fixtures/containers/projects.ts';
import type { Registry } from '../fixtures/containers/registry.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

export const port = 6000;
export const owner = 'user=shop password=top dbname=orders';

/** `door` passes connections on to the database, so that the clients of the test bed stand for a container. */
export const compose = `services:
  door:
    image: busybox
    entrypoint: [nc, -ll, -p, "${port}", -e, nc, db, "5432"]
    healthcheck: { disable: true }
    stop_grace_period: 0s
    scale: 2
    x-selfman: { tcp: ["${port}:${port}"] }
  db:
    image: pgvector/pgvector:pg17
    command: postgres -c max_connections=60 -c work_mem=7MB -c fsync=off
    environment: { POSTGRES_USER: shop, POSTGRES_DB: orders, POSTGRES_PASSWORD: $PASSWORD }
    volumes: [data:/var/lib/postgresql/data, ./init:/docker-entrypoint-initdb.d]
`;

export const project: Files = {
  'compose.yaml': compose,
  '.env': 'PASSWORD=top',
  'init/1.sql': `create extension vector;
    create table items (id int primary key, name text unique, place vector(2) default '[1,2]');
    create unlogged table cache as select 'kept' as word;
    create role clerk login password 'other';
    grant all on items to clerk;
    alter system set shared_preload_libraries = pg_stat_statements;`,
  'init/2.sh': 'createdb --username="$POSTGRES_USER" second',
};

/** Starts peers that find no PostgreSQL on their machines. */
export function startWithoutPostgres(bed: TestBed, variables = {}): Promise<Registry> {
  for (const machine of bed.machines) machine.variables = { SELFMAN_POSTGRES_PATH: '/nowhere', ...variables };

  return startWithImages(bed, { busybox: 'busybox', 'pgvector/pgvector:pg17': 'pgvector' }, [port, port + 1]);
}

export function psqlLine({ address }: Machine, login = owner): string {
  return `psql -XqAtw -v ON_ERROR_STOP=1 'host=${address} port=${port} connect_timeout=20 ${login}'`;
}

export async function sqlAt(machine: Machine, statement: string, login?: string): Promise<string> {
  return (await machine.clients.run(`${psqlLine(machine, login)} -c ${shellWord(statement)}`)).trim();
}
