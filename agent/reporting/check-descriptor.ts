import { type CompiledCheck, checkExpressions } from '@/agent/monitoring/checks/compiled-check';
import { PACK_LEVELS } from '@/common/base/pack';
import type { CheckDescriptor } from '@/common/monitoring/check-status';

/** A check's definition, for reporting. */
export function checkDescriptorOf(check: CompiledCheck): CheckDescriptor {
  const { id, file, definition } = check;
  const { source, group, summary, intervalMs, retryMs, attempts, forMs, delay } = definition;
  return {
    id,
    name: file.name,
    pack: file.pack,
    level: file.level,
    path: file.path,
    hides: (file.hides ?? [])
      .slice(0, PACK_LEVELS.length)
      .map(({ level, path }) => ({ level, path })),
    summary,
    way: source.kind,
    group: group ?? '',
    expressions: checkExpressions(check).map(({ key, program }) => ({ key, text: program.text })),
    command: source.kind === 'plugin' ? [...source.words] : [],
    intervalMs,
    retryMs,
    attempts,
    forMs,
    delay,
    expectEveryMs: source.kind === 'passive' ? source.expectEveryMs : null,
    traits: check.traits,
  };
}
