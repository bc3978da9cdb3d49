import { LOG_COLLECTORS, type LogHints, logHintsOf } from '@/common/monitoring/check-logs';
import { resolveTraits } from '@/common/monitoring/legacy-meaning';
import type { Sql } from '@/server/db/database';
import { countedDocuments } from '../document-count-queries';

export interface LogHintQuery {
  readonly nodeId: string;
  readonly check: string;
  readonly item: string;
}

/** Reads the check's traits and the node's facts, so it also works after the problem has ended. */
export async function findLogHints(sql: Sql, query: LogHintQuery): Promise<LogHints> {
  const { nodeId, check, item } = query;
  const [definition] = check === '' ? [] : await countedDocuments(sql, 'check', check, nodeId);
  const rows = await sql.prisma.nodeCollector.findMany({
    where: { nodeId, collector: { in: [...LOG_COLLECTORS] } },
    select: { collector: true, state: true, facts: true },
  });
  const traits = resolveTraits(check, definition?.document.traits);
  const collectors = Object.fromEntries(rows.map((row) => [row.collector, row]));
  return logHintsOf({ check, item, traits }, collectors);
}
