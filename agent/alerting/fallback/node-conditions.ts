import type { Condition } from '@/common/alerting/alert';
import { AGENT_REFUSED_TEXT } from '@/common/fleet/agent-stop';
import type { MemberView } from '@/common/fleet/member';

/** Soon after a start, remembered members may be dead only because they have not been contacted. */
const SURE_AFTER_MS = 120_000;

/**
 * Member conditions as seen by this agent. Suspected members are omitted.
 * @param uptimeMs of this agent
 */
export function nodeConditions(
  members: readonly MemberView[],
  uptimeMs: number,
  isAgentStopped: (member: MemberView) => boolean,
): readonly Condition[] {
  return members.flatMap((member) => {
    const { state, accusations, sinceMs } = member;
    const isSure = accusations.length > 0 || uptimeMs >= SURE_AFTER_MS;
    if (state === 'suspect' || (state === 'dead' && !isSure)) return [];
    const isDead = state === 'dead';
    return [
      {
        key: `node:${member.metadata.id}`,
        kind: 'node',
        ...nodeFieldsOf(member),
        check: null,
        severity: isDead ? 'critical' : 'ok',
        sinceMs,
        text: isDead ? deathText(member) : '',
        isFlapping: false,
        ...(isAgentStopped(member) && { isAgentStopped: true, text: AGENT_REFUSED_TEXT }),
      },
    ];
  });
}

/** The node fields of a condition. */
export function nodeFieldsOf({ metadata }: Pick<MemberView, 'metadata'>) {
  const { id: nodeId, name: nodeName, zone, groups, roles } = metadata;
  return { nodeId, nodeName, zone, groups, roles };
}

function deathText({ accusations }: MemberView): string {
  const count = new Set(accusations.map(({ accuser }) => accuser)).size;
  if (count === 0) return 'is down: not seen by any member';
  return `is down: unreachable from ${count === 1 ? '1 member' : `${count} members`}`;
}
