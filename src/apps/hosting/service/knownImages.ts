import type { ImageSource } from './container.ts';

const databaseImages =
  /^(postgres(ql)?|postgis|pgvector|pgvecto-rs|timescaledb(-ha)?|pgbouncer|mysql(-server)?|mariadb|percona(-server)?|mongo(db)?|redis(-stack(-server)?|mod)?|valkey|keydb|dragonfly|memcached|cassandra|scylla|couchdb|clickhouse(-server)?|elasticsearch|opensearch|influxdb|neo4j|cockroach|etcd|zookeeper|azure-sql-edge)$/;
const postgresImages = /^(postgres(ql)?|postgis|pgvector|pgvecto-rs|vchord-postgres|timescaledb)$/;
const toolImages =
  /adminer|phpmyadmin|pgadmin|pgweb|mongo-express|redis-?(commander|insight)|mail(hog|pit|dev|catcher)|flower|rabbitmq|minio|prometheus|exporter/;

/** Returns the last part of the name of an image, without its tag. Empty for a build or an archive. */
export function imageNameOf(source: ImageSource): string {
  return source.kind === 'registry' ? nameInReference(source.reference) : '';
}

function nameInReference(reference: string): string {
  return reference.split('/').at(-1)!.split(/[:@]/)[0]!;
}

export function isDatabaseImage(source: ImageSource): boolean {
  return databaseImages.test(imageNameOf(source));
}

/** Whether a copy of a database's volume has its accounts. MariaDB and MySQL are copied by a dump without them. */
export function keepsPasswordsInFiles(reference: string): boolean {
  const name = nameInReference(reference);

  return databaseImages.test(name) && !isMysqlImage(reference) && !/^(redis|valkey)/.test(name);
}

export function isMysqlImage(reference: string): boolean {
  return /^(mysql|mariadb|percona)/.test(nameInReference(reference));
}

export function isPostgresImage(source: ImageSource): boolean {
  return postgresImages.test(imageNameOf(source));
}

/** Whether the pages of an image usually accompany another application. */
export function isToolImage(source: ImageSource): boolean {
  return toolImages.test(imageNameOf(source));
}

export function isProxyImage(source: ImageSource): boolean {
  return /^(caddy|nginx|traefik|haproxy|swag)$/.test(imageNameOf(source));
}
