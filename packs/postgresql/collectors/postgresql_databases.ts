import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { each, gauge, group } from '@/agent/collectors/shape';
import { queryPostgresql } from '../query-postgresql';

/**
 * Runs infrequently, because the server computes a size by scanning all of the database's files.
 */
const SIZES = `
SELECT datname AS name, pg_database_size(oid) AS size_bytes, age(datfrozenxid) AS xid_age
FROM pg_database
WHERE datallowconn AND has_database_privilege(oid, 'CONNECT')
ORDER BY oid LIMIT 500`;

export default defineCollector({
  name: 'postgresql_databases',
  summary: 'Size and transaction ID age of each PostgreSQL database.',
  intervalMs: 600_000,
  shape: {
    databases: each(
      'database',
      group({
        size_bytes: gauge('bytes', 'Size on disk.'),
        xid_age: gauge('count', 'Transaction ID age.'),
      }),
    ),
  },
  async collect(context) {
    const outcome = await queryPostgresql(context, SIZES, (rows) => rows);
    if (outcome.kind !== 'data') return outcome;
    if (!Array.isArray(outcome.data)) return notEligible('PostgreSQL is not responding');
    const rows: readonly Readonly<Record<string, unknown>>[] = outcome.data;
    const sizes = rows.map(({ name, size_bytes: size, xid_age: age }) => [
      String(name),
      { size_bytes: Number(size), xid_age: Number(age) },
    ]);
    return { kind: 'data', data: { databases: Object.fromEntries(sizes) } };
  },
});
