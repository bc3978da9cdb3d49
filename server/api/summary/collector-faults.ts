import { formatPlural } from '@/common/base/format';
import { grouped } from '@/common/base/grouped';
import type { CollectorView } from '@/common/fleet/node';
import type { CheckTraits, ResultCodes } from '@/common/monitoring/check-traits';
import { legacyResultCodes } from '@/common/monitoring/legacy-meaning';
import type { NodeProblemRow } from '@/common/monitoring/node-problem';

export interface AttributedRow {
  readonly row: NodeProblemRow;
  /** The collector whose failure the row reports. */
  readonly collector: string | undefined;
}

interface FailingResult extends ResultCodes {
  readonly name: string | undefined;
  readonly state: string;
  readonly output: string;
}

export function collectorOfResult(
  traits: CheckTraits | undefined,
  { name, state, output, failedCollector }: FailingResult,
): string | undefined {
  if (traits?.itemKind === 'collector') return name;
  if (state !== 'unknown') return undefined;
  return failedCollector ?? legacyResultCodes(output, true).failedCollector;
}

/** One row per fault. The collectors of one service fail for the same reason. */
export function mergeCollectorFaults(
  rows: readonly AttributedRow[],
  collectors: readonly CollectorView[],
): NodeProblemRow[] {
  const faults = new Map(
    collectors.map(({ collector, pack, state, reason }) => [
      collector,
      `${pack} ${state} ${reason}`,
    ]),
  );
  const byFault = grouped(rows, (one) =>
    one.collector === undefined ? one : (faults.get(one.collector) ?? one.collector),
  );
  return [...byFault.values()].flatMap((group) => mergeRows(group.map(({ row }) => row)));
}

/** The row that alerts is kept, with the collector's fix and the checks that lack its data. */
function mergeRows(rows: readonly NodeProblemRow[]): readonly NodeProblemRow[] {
  const ofCollector = rows.find(({ kind }) => kind === 'collector');
  const kept = rows.find(({ traits }) => traits?.itemKind === 'collector') ?? ofCollector;
  if (kept === undefined) return rows;
  const unknown = rows.filter((row) => row !== kept && row.state === 'unknown');
  const checks = [...new Set(unknown.map(({ check }) => check))];
  const effect = `No data for ${formatPlural(checks.length, 'check')}: ${checks.join(', ')}.`;
  const text = [ofCollector?.text, checks.length > 0 && effect].filter(Boolean).join(' ');
  const alert = kept.alert ?? rows.find((row) => row.alert)?.alert;
  return [{ ...kept, text, ...(alert && { alert }) }];
}
