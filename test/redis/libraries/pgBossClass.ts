/** For the benchmark, where the package is not installed. */
export { default as PgBoss } from 'pg-boss';
