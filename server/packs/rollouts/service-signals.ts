import { rankOf } from '@/common/base/check-counts';
import { MINUTE_MS } from '@/common/base/duration';
import { grouped } from '@/common/base/grouped';
import type { RoleDescriptor } from '@/common/monitoring/role';
import { RANK_OF_NO_RESULT, type RolloutSignal } from '@/common/packs/rollout-progress';
import { type MemberProbe, probeText } from '@/common/packs/service-health';
import type { ClientNode } from './client-queries';

/** A failure that a restart may also cause. It is confirmed once it has lasted `confirmMs`. */
export interface TimedSignal extends RolloutSignal {
  readonly confirmMs?: number | undefined;
  /** A rule that lacks a service of another host. */
  readonly isDependent?: boolean;
  /** Set if it concerns a service of this client of the node. */
  readonly clientId?: string;
}

/** For a service that is down, since it may still be starting. */
export const START_MS = 2 * MINUTE_MS;
/** For a service that runs, but responds with an error or is cut off from other nodes. */
const ERROR_MS = 10_000;
/** A client needs time to reconnect after a restart. */
const CLIENT_ERROR_MS = 30_000;
/** A service may respond with these while it, or its backend, is starting. */
const STARTING = /^HTTP 50[234]$/;

const ROLE_RANKS = {
  passing: rankOf('ok'),
  failing: rankOf('critical'),
  unknown: RANK_OF_NO_RESULT,
};

/** A drained member keeps its health, so a drain alone is no failure. */
export function roleSignal({
  id,
  name = id,
  health,
  reason,
}: Pick<RoleDescriptor, 'id' | 'name' | 'health' | 'reason'>): TimedSignal {
  return {
    key: `role:${id}`,
    rank: ROLE_RANKS[health],
    isSure: false,
    text: `the service ${name} is ${health}${reason ? `: ${reason}` : ''}`,
    ...(health === 'failing' && { confirmMs: START_MS }),
  };
}

/** A drained client is being changed by something else. */
export function clientRoleSignals({ nodeId, name, definedRoles }: ClientNode): TimedSignal[] {
  return definedRoles
    .filter(({ health, isDraining }) => health !== 'unknown' && !isDraining)
    .map((role) => ofClient(roleSignal(role), nodeId, name));
}

/** The probes of a node's clients that are worse than before its change. */
export function clientProbeSignals(
  before: readonly MemberProbe[],
  after: readonly MemberProbe[] | undefined,
): TimedSignal[] {
  return [...grouped(before, ({ memberId }) => memberId)].flatMap(([clientId, own]) => {
    // A client that has gone offline must not hold the wave.
    const repeated = after?.filter(({ memberId, response }) => memberId === clientId && response);
    return probeSignals(own, repeated).map((signal) => ({
      ...ofClient(signal, clientId, own[0]?.nodeName ?? clientId),
      ...(signal.confirmMs === ERROR_MS && { confirmMs: CLIENT_ERROR_MS }),
    }));
  });
}

function ofClient(signal: TimedSignal, clientId: string, name: string): TimedSignal {
  const text = `on its client ${name}, ${signal.text}`;
  return { ...signal, clientId, text, key: `${signal.key}:client:${clientId}` };
}

/** Whether a later probe can show that a change has made it worse. */
export function isBaseline({ response, isLocal }: MemberProbe): boolean {
  // Repeating a denied request could get another node banned.
  return response === 'ok' || response === 'redirect' || (response === 'denied' && isLocal);
}

/**
 * The probes of one node that are worse than before its change.
 * @param after undefined until they have been repeated since the change
 */
export function probeSignals(
  before: readonly MemberProbe[],
  after: readonly MemberProbe[] | undefined,
): TimedSignal[] {
  const [first] = before;
  if (first === undefined) return [];
  if (after === undefined)
    return [noResult('probes', `${first.service} has not been probed since the change`)];
  const earlier = new Map(before.map((probe) => [keyOf(probe), probe]));
  const worse = after.filter((probe) => isWorse(probe, earlier.get(keyOf(probe))));
  const responding = after.filter((one) => one.response !== undefined && !worse.includes(one));
  const missing = after.filter(
    ({ response, isLocal, isSilenced }) => response === undefined && isLocal && !isSilenced,
  );
  return [
    ...worse.flatMap((probe) => (probe.isSilenced ? [] : failureSignal(probe, responding))),
    ...missing.map((probe) =>
      noResult(keyOf(probe), `${probe.service} could not be probed: ${probe.output}`),
    ),
  ];
}

function failureSignal(probe: MemberProbe, responding: readonly MemberProbe[]): TimedSignal[] {
  const { roleId, request, output, isLocal, isClient } = probe;
  const alike = responding.filter((one) => one.roleId === roleId && one.request === request);
  // A firewall that is narrowed to the clients of a service is no fault.
  const isNarrowed = !isClient && alike.some((one) => !one.isLocal);
  // Only the member's own node uses GET, which may fail where HEAD succeeds.
  if (isNarrowed && !(isLocal && probe.response === 'error')) return [];
  const isRunning = alike.length > 0 || (output.startsWith('HTTP') && !STARTING.test(output));
  const confirmMs = isRunning ? ERROR_MS : START_MS;
  return [{ key: keyOf(probe), rank: 0, isSure: false, text: probeText(probe), confirmMs }];
}

function isWorse({ response, isDeclared }: MemberProbe, before: MemberProbe | undefined): boolean {
  // Nothing says that an undeclared request should succeed.
  if (response === 'denied') return isDeclared && before?.response !== 'denied';
  return response === 'error' || response === 'none' || (response === 'unsafe' && isDeclared);
}

export function keyOf({ roleId, request, nodeId }: MemberProbe): string {
  return `probe:${roleId}:${request}:${nodeId}`;
}

function noResult(key: string, text: string): TimedSignal {
  return { key, rank: RANK_OF_NO_RESULT, isSure: false, text };
}
