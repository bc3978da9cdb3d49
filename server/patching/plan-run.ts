import { readCalendar } from '@/common/alerting/engine/silence-calendar';
import { chunked } from '@/common/base/chunked';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { ExecTarget } from '@/common/fleet/exec';
import { checkTargetCount } from '@/common/node/exec-run';
import { assignWaves, RoleMap } from '@/common/patching/patch-order';
import type { PatchHost, PatchPlan, PatchPreview, PreviewHost } from '@/common/patching/patch-run';
import { lacks } from '@/common/protocol/capabilities';
import type { Sql } from '@/server/db/database';
import type { AgentBuildService } from '@/server/fleet/builds/agent-build-service';
import type { HostClient } from './host-client';
import type { PatchData } from './patch-data';

export interface PlanDeps {
  readonly database: Sql;
  readonly data: PatchData;
  readonly clock: Clock;
  readonly hosts: Pick<HostClient, 'status'>;
  readonly builds: Pick<AgentBuildService, 'list'>;
}

interface Candidate extends Omit<PreviewHost, 'wave' | 'roles'> {
  readonly isLeftOut: boolean;
}

const ASKED_AT_ONCE = 50;
const UNTRUSTED = `This host does not trust the build's key. Run "opsbro agent allow --upgrade-key" on it with your public key.`;

/**
 * Asks each target whether it allows the run, and orders those that do.
 * @throws {AppError} INVALID for no targets, too many, or an unknown canary
 */
export async function planRun(plan: PatchPlan, deps: PlanDeps): Promise<PatchPreview> {
  const { database, data, clock } = deps;
  const nextMs = plan.window && (readCalendar(plan.window).next(clock.wallMs())?.startMs ?? null);
  if (plan.window !== null && nextMs === null)
    throw new AppError('INVALID', 'The window ends in the past.');
  const targets = await data.findTargets(database, plan.targets);
  checkTargetCount(targets.length);
  const candidates = await findCandidates(plan, targets, deps);
  const roles = new RoleMap(await data.findMemberships(database, clock.wallMs()));
  const included = withCanaryFirst(candidates, plan.canary).map(({ nodeId }) => nodeId);
  const waves = assignWaves(included, roles, plan.parallel);
  const hosts = candidates
    .map(({ isLeftOut: _, ...host }) => ({
      ...host,
      wave: waves.get(host.nodeId) ?? 0,
      roles: roles.rolesOf(host.nodeId),
    }))
    .sort((one, other) => (one.wave || targets.length + 1) - (other.wave || targets.length + 1));
  const hold = await data.findHold(database, clock.wallMs());
  const holds = hold === undefined ? [] : [`${hold}. No host starts until that ends.`];
  if (plan.updates.kind === 'agent') return { hosts, nextMs, singleRoles: [], warnings: holds };
  return {
    hosts,
    nextMs,
    singleRoles: [...new Set(included.flatMap((nodeId) => roles.singleRolesOf(nodeId)))],
    warnings: [
      ...holds,
      ...packageWarnings(plan, hosts),
      ...roleWarnings(included, roles),
      ...(await generatorWarnings(deps)),
    ],
  };
}

/** The rows of a new run. */
export function hostsOf({ hosts }: PatchPreview, nowMs: number): PatchHost[] {
  return hosts.map(({ nodeId, name, wave, roles, note }) => ({
    ...{ nodeId, name, wave, roles, sinceMs: nowMs, attempt: 1, isOut: false },
    ...(wave === 0 ? { state: 'skipped', reason: note } : { state: 'waiting', reason: '' }),
    ...{ packages: [], needsReboot: false, wasRebooted: false, bootId: '', output: '' },
  }));
}

/** Why the run cannot start, if every host is left out. */
export function emptyRunText({ hosts }: PatchPreview): string | undefined {
  const [first] = hosts;
  if (first === undefined || first.wave > 0) return undefined;
  return `No selected host can be updated. ${first.name}: ${first.note}`;
}

async function findCandidates(plan: PatchPlan, targets: readonly ExecTarget[], deps: PlanDeps) {
  const { updates } = plan;
  const ids = targets.map(({ id }) => id);
  const pending = await deps.data.findPendingNames(deps.database, ids, updates.kind === 'security');
  const key = updates.kind === 'agent' ? signerOf(updates.version, deps) : '';
  const candidates: Candidate[] = [];
  for (const batch of chunked(targets, ASKED_AT_ONCE)) {
    const asked = batch.map(async ({ id: nodeId, name }): Promise<Candidate> => {
      const packages = (pending.get(nodeId) ?? []).filter(
        (one) => updates.kind !== 'packages' || updates.packages.includes(one),
      );
      return { nodeId, name, packages, ...(await askHost(plan, nodeId, key, deps)) };
    });
    candidates.push(...(await Promise.all(asked)));
  }
  return candidates;
}

/** @returns the public key that signed a published build */
function signerOf(version: string, { builds }: PlanDeps): string {
  const build = builds.list().find((one) => one.version === version && !one.isNewerThanServer);
  if (build !== undefined) return build.publicKey;
  const fix = 'Sign it and run "opsbro server builds publish"';
  throw new AppError('INVALID', `Agent ${version} is not published for this server. ${fix}.`);
}

/** @param key the signer of the agent build, if any */
async function askHost(
  { updates, reboot }: PatchPlan,
  nodeId: string,
  key: string,
  { hosts }: PlanDeps,
) {
  try {
    const { refusals, version, upgradeKeys } = await hosts.status(nodeId);
    const refusal = updates.kind === 'agent' ? refusals.upgrade : refusals.install;
    if (refusal !== '') return { isLeftOut: true, note: refusal, packages: [] };
    if (updates.kind !== 'agent')
      return { isLeftOut: false, note: reboot === 'never' ? '' : refusals.reboot };
    if (version === updates.version) return { isLeftOut: false, note: '', packages: [] };
    if (!upgradeKeys.includes(key)) return { isLeftOut: true, note: UNTRUSTED, packages: [] };
    return { isLeftOut: false, note: '', packages: [`agent ${version} → ${updates.version}`] };
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return { isLeftOut: true, note: messageOf(error), packages: [] };
  }
}

function withCanaryFirst(candidates: readonly Candidate[], name: string): readonly Candidate[] {
  const included = candidates.filter(({ isLeftOut }) => !isLeftOut);
  const canary = included.find((one) =>
    name === '' ? one.packages.length > 0 : [one.name, one.nodeId].includes(name),
  );
  if (canary !== undefined) return [canary, ...included.filter((one) => one !== canary)];
  if (name === '') return included;
  throw new AppError('INVALID', `The canary ${name} is not among the hosts that can be updated.`);
}

function packageWarnings({ updates }: PatchPlan, hosts: readonly PreviewHost[]): string[] {
  const named = updates.kind === 'packages' ? updates.packages : [];
  const names = named.filter((name) => !hosts.some(({ packages }) => packages.includes(name)));
  return names.length === 0
    ? []
    : [`No host reports an update of ${names.join(', ')}. Check the spelling.`];
}

function roleWarnings(nodeIds: readonly string[], roles: RoleMap): string[] {
  const risks = nodeIds.flatMap((nodeId) => roles.risk(nodeId, new Set()) ?? []);
  const count = nodeIds.filter((nodeId) => roles.rolesOf(nodeId).length === 0).length;
  const subject = count === 1 ? '1 host has' : `${count} hosts have`;
  return [
    ...[...new Set(risks)].slice(0, 10),
    ...(count === 0
      ? []
      : [`${subject} no role, so nothing confirms that another host takes over.`]),
  ];
}

async function generatorWarnings({ database, data }: PlanDeps): Promise<string[]> {
  return (await data.findGeneratorNodes(database)).flatMap(({ name, capabilities, isGone }) => {
    const effect = 'so its generated files keep listing drained hosts';
    if (isGone) return [`${name} is offline, ${effect}.`];
    return lacks(capabilities, 'patching') ? [`The agent on ${name} is too old, ${effect}.`] : [];
  });
}
