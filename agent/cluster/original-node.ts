import type { MemberState, MemberView } from '@/common/fleet/member';

export function originalState(state: MemberState): string {
  return state === 'left' ? 'leave' : state;
}

/** The original's check state IDs. */
const STATE_IDS = { ok: 0, warning: 1, critical: 2, unknown: 3 } as const;

/** A member in the original's format, for scripts and generator templates. */
export function originalNode({ metadata, state, sinceMs }: MemberView) {
  const [, addr = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(metadata.addresses[0] ?? '') ?? [];
  const since = Math.floor(sinceMs / 1_000);
  return {
    uuid: metadata.id,
    name: metadata.hostname,
    display_name: metadata.name,
    addr,
    port: Number(port),
    incarnation: metadata.incarnation,
    state: originalState(state),
    groups: metadata.groups,
    zone: metadata.zone,
    is_proxy: metadata.isRelay,
    services: Object.fromEntries(metadata.roles.map((role) => [role, {}])),
    // The original lists each check; our metadata has only counts.
    checks: Object.fromEntries(
      Object.entries(STATE_IDS).flatMap(([name, stateId]) =>
        metadata.checks[name as keyof typeof STATE_IDS] === 0
          ? []
          : [[name, { state_id: stateId }]],
      ),
    ),
    ...(state === 'suspect' ? { suspect_time: since } : {}),
    ...(state === 'left' ? { leave_time: since } : {}),
  };
}
