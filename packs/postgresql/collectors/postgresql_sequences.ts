import { type CollectContext, defineCollector } from '@/agent/collectors/define-collector';
import {
  type DatabaseReading,
  type DatabaseScan,
  databaseScan,
  type Finding,
  gapItem,
  gapsOf,
  type ScanItem,
  scanDatabases,
  unread,
  usageText,
  usedPercent,
  worstOf,
} from '@/agent/collectors/service/database-scan';
import { activeErrors } from '@/agent/collectors/service/logged-errors';
import { fact } from '@/agent/collectors/shape';
import { recallClusters } from '../cluster-memory';
import { localClusters } from '../local-cluster';
import { queryPostgresql } from '../query-postgresql';
import { checkpointedValue, type Sequence, sequencesOf } from '../sequences';
import { AccessDeniedError, addressOf, roleOf, watch } from '../session';

const NAME = 'postgresql_sequences';
/** A standby has the sequences of its primary, which reports them. */
const DATABASES = `
SELECT datname FROM pg_database
WHERE datallowconn AND NOT datistemplate AND datconnlimit <> -2 AND NOT pg_is_in_recovery()`;
const LOCK_NOT_AVAILABLE = '55P03';

/** Sources: pg_sequence in each database, and the errors in the log of a local server. */
export default defineCollector({
  name: NAME,
  summary: 'PostgreSQL sequences that are near their limit or that of their column.',
  intervalMs: 60_000,
  timeoutMs: 40_000,
  shape: {
    sequences: fact<ScanItem[]>(
      'Sequences that are at least half used, with name, percent and text, and databases that cannot be read.',
    ),
  },
  async collect(context) {
    const absence = watch.undetected(context);
    if (absence !== undefined) return absence;
    const { host, memory, parameters } = context;
    const outcome = await queryPostgresql(context, DATABASES, (rows) =>
      rows.map(({ datname }) => String(datname)),
    );
    const running = localClusters(host, parameters.text('socket_directory'));
    if (outcome.kind === 'not-eligible' && running.length === 0) return outcome;
    const directory =
      'path' in addressOf(host, parameters)
        ? running.find(({ port }) => Number(port) === parameters.whole('port'))?.directory
        : undefined;
    const before = (outcome.kind !== 'not-eligible' && memory.get(NAME, databaseScan)) || {};
    const names = outcome.kind === 'data' && Array.isArray(outcome.data) ? outcome.data : undefined;
    const read = (database: string): Promise<DatabaseReading> =>
      readDatabase(context, database, directory, before).catch(refusal);
    const scan = names ? await scanDatabases(host, names, before, read) : before;
    memory.set(NAME, scan);
    const gaps = names ? gapsOf(scan) : [gapItem('sequences', WITHOUT_LOGIN)];
    const sequences = [...worstOf(withLogged(context, scan)), ...gaps];
    return { kind: 'data', data: { sequences } };
  },
});

const WITHOUT_LOGIN =
  'without a PostgreSQL login, sequences are reported only once they are exhausted: see opsbro collectors state';

const NEW = { kind: 'busy', text: 'new sequences are read after the next checkpoint' } as const;

function refusal(error: unknown): DatabaseReading {
  if (error instanceof AccessDeniedError) return unread('denied', error.message);
  if (Object(error).cause?.code !== LOCK_NOT_AVAILABLE) throw error;
  return unread('busy', 'a sequence is locked');
}

async function readDatabase(
  context: CollectContext,
  database: string,
  directory: string | undefined,
  before: DatabaseScan,
): Promise<DatabaseReading> {
  const { host, parameters } = context;
  const percentMin = Math.min(50, parameters.number('sequence_warning'));
  const findings: Finding[] = [];
  const hidden = new Set<string>();
  let count = 0;
  let hasNew = false;
  for await (const sequence of sequencesOf(context, database)) {
    const { schema, first, limit, column } = sequence;
    const name = nameOf(database, sequence);
    const last = await lastValue(host, sequence, directory);
    hasNew ||= last === null;
    if (last === undefined) hidden.add(schema);
    if (typeof last !== 'string') {
      findings.push(...(before[database]?.findings?.filter((old) => old.name === name) ?? []));
      continue;
    }
    count += 1;
    const percent = usedPercent(Number(last), Number(first), Number(limit));
    if (percent >= percentMin) findings.push(findingOf(name, percent, limit, column));
  }
  if (hidden.size === 0) return { findings, count, ...(hasNew && { gap: NEW }) };
  const text = `some sequences cannot be read: GRANT SELECT ON ALL SEQUENCES IN SCHEMA ${[...hidden].slice(0, 5).join(', ')} TO "${roleOf(host, parameters)}"`;
  return { findings, count, gap: { kind: 'denied', text } };
}

function nameOf(database: string, { schema, name }: Sequence): string {
  return schema === 'public' ? `${database}.${name}` : `${database}.${schema}.${name}`;
}

async function lastValue(
  host: CollectContext['host'],
  { last, file }: Sequence,
  directory: string | undefined,
): Promise<string | null | undefined> {
  if (last !== null || directory === undefined || file === null) return last ?? undefined;
  return await checkpointedValue(host, `${directory}/${file}`);
}

function findingOf(name: string, percent: number, limit: string, column?: string | null): Finding {
  const text = `PostgreSQL sequence ${name} ${usageText(percent, limit)}${column ? ` (${column})` : ''}`;
  return { name, percent, text };
}

/** The log names no schema, and no database unless its prefix does. */
function withLogged({ memory, parameters }: CollectContext, scan: DatabaseScan): ScanItem[] {
  const scanned = Object.values(scan).flatMap((database) => database.findings);
  const findings = new Map<string, ScanItem>(scanned.map((finding) => [finding.name, finding]));
  const forms = ({ name }: Finding): string[] => [
    name.replace(/\..*\./, '.'),
    name.replace(/.*\./, ''),
  ];
  const logged = Object.entries(recallClusters(memory)).flatMap(([port, { exhausted = {} }]) =>
    Number(port) === parameters.whole('port')
      ? activeErrors(exhausted).filter(
          ({ name, silent }) => !(silent && wasScanned(scan, name, exhausted[name]?.lastMs ?? 0)),
        )
      : activeErrors(exhausted).map((error) => ({
          ...error,
          name: `${error.name} on port ${port}`,
        })),
  );
  for (const { name: written, text, silent } of logged) {
    const same = worstOf(scanned).find((each) => forms(each).includes(written));
    const name = same?.name ?? written;
    if (same === undefined || (!silent && same.percent !== 100))
      findings.set(name, { ...findingOf(name, 100, text), silent });
  }
  return [...findings.values()];
}

/** Whether each database that may hold the sequence was read in full after its error. */
function wasScanned(scan: DatabaseScan, sequence: string, errorMs: number): boolean {
  const databases = Object.entries(scan).filter(
    ([name]) => !sequence.includes('.') || sequence.startsWith(`${name}.`),
  );
  return (
    databases.length > 0 && databases.every(([, { gap, atMs }]) => gap === '' && atMs > errorMs)
  );
}
