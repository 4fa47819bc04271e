/** Databases whose files do not survive being copied one after another, and the names by which each is known. */
export const engineMarks = {
  'MariaDB or MySQL': ['ibdata1'],
  PostgreSQL: ['PG_VERSION', 'global'],
  MongoDB: ['WiredTiger'],
  ClickHouse: ['metadata', 'store', 'uuid'],
  'Elasticsearch or OpenSearch': ['node.lock', '_state'],
  'SQL Server': ['master.mdf'],
  Cassandra: ['commitlog', 'saved_caches'],
  Neo4j: ['neostore'],
  RocksDB: ['CURRENT', 'IDENTITY'],
} as const;
