import type { FactValue } from '@/common/base/fact';
import type { CollectorView } from '@/common/fleet/node';

export interface TopProcess {
  readonly pid: number;
  readonly name: string;
  readonly user: string;
  /** Its script and service, if the agent reports them. */
  readonly origin?: string;
  /** Percent of one CPU; null until the second sample. */
  readonly cpuPercent: number | null;
  readonly residentBytes: number;
}

export interface TopProcesses {
  readonly byCpu: readonly TopProcess[];
  readonly byMemory: readonly TopProcess[];
}

/** Top processes from the `processes` facts; undefined if absent. */
export function topProcessesOf(
  collectors: readonly Pick<CollectorView, 'collector' | 'facts'>[],
): TopProcesses | undefined {
  const facts = collectors.find(({ collector }) => collector === 'processes')?.facts;
  const byCpu = listOf(fieldOf(facts, 'by_cpu'));
  const byMemory = listOf(fieldOf(facts, 'by_memory'));
  return byMemory.length === 0 ? undefined : { byCpu, byMemory };
}

/** Facts come from agents, which may run a different version. */
function listOf(value: FactValue | undefined): readonly TopProcess[] {
  if (!Array.isArray(value)) return [];
  return value.flatMap((item: FactValue): TopProcess[] => {
    const [pid, name] = [fieldOf(item, 'pid'), fieldOf(item, 'name')];
    const [user, bytes] = [fieldOf(item, 'user'), fieldOf(item, 'rss_bytes')];
    const percent = fieldOf(item, 'cpu_percent');
    if (typeof pid !== 'number' || typeof name !== 'string' || typeof bytes !== 'number') return [];
    const cpuPercent = typeof percent === 'number' ? percent : null;
    const origin = [fieldOf(item, 'script'), fieldOf(item, 'unit')]
      .filter((part) => typeof part === 'string')
      .join(' · ');
    return [
      {
        pid,
        name,
        ...(origin !== '' && { origin }),
        user: String(user ?? ''),
        cpuPercent,
        residentBytes: bytes,
      },
    ];
  });
}

export function fieldOf(value: FactValue | undefined, key: string): FactValue | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  return (value as Readonly<Record<string, FactValue>>)[key];
}
