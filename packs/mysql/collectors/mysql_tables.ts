import { z } from 'zod';
import { type CollectContext, defineCollector } from '@/agent/collectors/define-collector';
import { withinBytes } from '@/agent/collectors/findings';
import {
  databaseScan,
  gapItem,
  gapsOf,
  type ScanItem,
  scanDatabases,
  worstOf,
} from '@/agent/collectors/service/database-scan';
import { activeErrors } from '@/agent/collectors/service/logged-errors';
import { isRemote } from '@/agent/collectors/service/service-presence';
import { fact } from '@/agent/collectors/shape';
import { messageOf } from '@/common/base/errors';
import { errorLog, followErrorLog } from '../error-log';
import { addressOf, queryMysql, watch } from '../query-mysql';
import type { Session } from '../session';
import { readTables, SCAN_SETTINGS } from '../tables';

const NAME = 'mysql_tables';
const tableState = z.object({
  scan: databaseScan,
  log: errorLog,
  logProblem: z.string(),
  access: z.enum(['all', 'some', 'revoked']),
});
type TableState = z.output<typeof tableState>;

const DATABASES = `
SELECT schema_name AS name FROM information_schema.schemata
WHERE schema_name NOT IN ('information_schema', 'performance_schema', 'sys')`;
const SEES_ALL = /^GRANT .*\b(?:ALL PRIVILEGES|SELECT|REFERENCES)\b.* ON \*\.\* /;
const HIDDEN =
  'MySQL tables are hidden: GRANT REFERENCES ON *.* to the user, which allows it to read no rows';

/** Sources: information_schema.tables and columns, and the error log of a local server. */
export default defineCollector({
  name: NAME,
  summary: 'MariaDB or MySQL tables that are corrupt or running out of IDs.',
  intervalMs: 60_000,
  timeoutMs: 50_000,
  shape: {
    sequences: fact<ScanItem[]>(
      'Auto-increment columns and sequences that are at least half used, with name, percent and text, and databases that cannot be read.',
    ),
    corrupt: fact<ScanItem[]>('Corrupt tables with name and text, and what cannot be read.'),
  },
  async collect(context) {
    const absence = watch.undetected(context);
    if (absence !== undefined) return absence;
    const before = context.memory.get(NAME, tableState);
    const outcome = await queryMysql(context, (session) => read(context, session, before), 45_000);
    if (outcome.kind === 'not-eligible') return outcome;
    const fresh = outcome.kind === 'data' && 'scan' in outcome.data ? outcome.data : undefined;
    if (fresh) context.memory.set(NAME, fresh);
    const { scan = {}, log = {}, logProblem, access } = fresh ?? before ?? {};
    const gaps = gapsOf(scan);
    // The availability check reports the cause.
    if (!fresh) gaps.push(gapItem('tables', 'MySQL tables cannot be read: see mysql.answers'));
    else if (access !== 'all') gaps.push(gapItem('tables', HIDDEN, access === 'revoked'));
    const findings = Object.values(scan).flatMap((database) => database.findings);
    const damaged = [
      ...activeErrors(log.corrupt),
      ...findings.filter((one) => !('percent' in one)),
    ];
    const data = {
      sequences: [...worstOf(findings.filter((one) => 'percent' in one)), ...gaps],
      corrupt: [
        ...withinBytes([...new Map(damaged.map((one) => [one.name, one])).values()]),
        // One check is enough to notify of a gap.
        ...gaps.map(({ name, text }) => gapItem(name, text)),
        ...(logProblem ? [gapItem('error log', logProblem, log.corrupt !== undefined)] : []),
      ],
    };
    return { kind: 'data', data };
  },
});

async function read(
  context: CollectContext,
  session: Session,
  before: TableState | undefined,
): Promise<TableState> {
  const { host, parameters } = context;
  await session.rows(SCAN_SETTINGS);
  const grants = (await session.rows('SHOW GRANTS')).flatMap(Object.values);
  const seesAll = grants.some((grant) => SEES_ALL.test(String(grant)));
  if (!seesAll && before && before.access !== 'some') return { ...before, access: 'revoked' };
  const names = (await session.rows(DATABASES)).map(({ name }) => String(name));
  const percentMin = Math.min(50, parameters.number('sequence_warning'));
  const scan = await scanDatabases(host, names, before?.scan ?? {}, (database) =>
    readTables(session, database, percentMin),
  );
  const access = seesAll ? 'all' : 'some';
  const state: TableState = { scan, access, log: before?.log ?? {}, logProblem: '' };
  try {
    const isLocal = !isRemote(addressOf(host, parameters));
    state.log = isLocal ? await followErrorLog(context, session, state.log) : {};
  } catch (error) {
    state.logProblem = `MySQL error log: ${messageOf(error)}`;
  }
  // Discards the failures of a run during which the server stopped.
  await session.rows('SELECT 1');
  return state;
}
