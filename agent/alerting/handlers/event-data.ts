import type { HandlerContext, HandlerEvent } from '@/agent/packs/define-handler';
import type { Json } from '@/common/base/json';

/**
 * Template variables for an event: always `node` and `time`, plus `check`, `group` with
 * `group_modification`, `compliance`, or `member`. Times are Unix seconds, as in `now()`.
 */
export function eventData(
  happening: HandlerEvent,
  { node, wallMs }: Pick<HandlerContext, 'node' | 'wallMs'>,
): Readonly<Record<string, Json>> {
  const { id, name, groups } = node;
  const around = { node: { id, name, groups: [...groups] }, time: seconds(wallMs) };
  return { ...around, ...ownData(happening) };
}

function ownData(happening: HandlerEvent): Readonly<Record<string, Json>> {
  switch (happening.on) {
    case 'check': {
      const { id, name, pack, summary, state, output, sinceMs } = happening.check;
      const about = { id, name, pack, summary, state, output, since: seconds(sinceMs) };
      return { check: { ...about, old_state: happening.before } };
    }
    case 'group': {
      const { group, change, detector } = happening.change;
      return { group, group_modification: change === 'added' ? 'add' : 'remove', detector };
    }
    case 'compliance': {
      const { id, pack, summary, mode, state, sinceMs, rules } = happening.rules;
      const about = { id, pack, summary, mode, state, since: seconds(sinceMs) };
      const each = rules.map(({ name, title = name, state, reason }) => ({
        name,
        title,
        state,
        reason,
      }));
      return { compliance: { ...about, old_state: happening.before, rules: each } };
    }
    case 'node': {
      const { id, name, zone, change, detail } = happening.change;
      return { member: { id, name, zone, change, detail } };
    }
  }
}

function seconds(atMs: number): number {
  return Math.floor(atMs / 1_000);
}
