import type { MemberState, MemberView } from '@/common/fleet/member';

export function originalState(state: MemberState): string {
  return state === 'left' ? 'leave' : state;
}

/** The original's check state IDs. */
const STATE_IDS = { ok: 0, warning: 1, critical: 2, unknown: 3 } as const;

/** A member in the original's format, for scripts and generator templates. */
export function originalNode({ card, state, sinceMs }: MemberView) {
  const [, addr = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(card.addresses[0] ?? '') ?? [];
  const since = Math.floor(sinceMs / 1_000);
  return {
    uuid: card.id,
    name: card.hostname,
    display_name: card.name,
    addr,
    port: Number(port),
    incarnation: card.incarnation,
    state: originalState(state),
    groups: card.groups,
    zone: card.zone,
    is_proxy: card.isRelay,
    services: Object.fromEntries(card.roles.map((role) => [role, {}])),
    // The original lists each check; our metadata has only counts.
    checks: Object.fromEntries(
      Object.entries(STATE_IDS).flatMap(([name, stateId]) =>
        card.checks[name as keyof typeof STATE_IDS] === 0 ? [] : [[name, { state_id: stateId }]],
      ),
    ),
    ...(state === 'suspect' ? { suspect_time: since } : {}),
    ...(state === 'left' ? { leave_time: since } : {}),
  };
}
