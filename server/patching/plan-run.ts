import { readCalendar } from '@/common/alerting/engine/silence-calendar';
import { recurrenceWarnings } from '@/common/alerting/recurrence-warnings';
import { chunked } from '@/common/base/chunked';
import { AppError, messageOf } from '@/common/base/errors';
import type { ExecTarget } from '@/common/fleet/exec';
import type { PatchStatus } from '@/common/fleet/patch';
import { checkTargetCount } from '@/common/node/exec-run';
import { assignWaves, RoleMap } from '@/common/patching/patch-order';
import type { PatchPlan, PatchPreview, PreviewHost, StoredHost } from '@/common/patching/patch-run';
import type { AgentBuildService } from '@/server/fleet/builds/agent-build-service';
import type { HostClient } from './host-client';
import { findListAges, type ListAgeDeps } from './list-ages';
import { findPlanWarnings } from './plan-warnings';

export interface PlanDeps extends ListAgeDeps {
  readonly hosts: Pick<HostClient, 'status'>;
  readonly builds: Pick<AgentBuildService, 'list'>;
}

interface Candidate extends Omit<PreviewHost, 'wave' | 'roles'> {
  readonly isLeftOut: boolean;
  /** Unset if it did not respond. */
  readonly status?: PatchStatus;
}

const ASKED_AT_ONCE = 50;
const UNTRUSTED = `This host does not trust the build's key. Run "opsbro agent allow --upgrade-key" on it with your public key.`;

/**
 * Asks each target whether it allows the run, and orders those that do.
 * @throws {AppError} INVALID for no targets, too many, or an unknown or ambiguous canary
 */
export async function planRun(plan: PatchPlan, deps: PlanDeps): Promise<PatchPreview> {
  const { database, data, clock } = deps;
  const nextMs = plan.window && (readCalendar(plan.window).next(clock.wallMs())?.startMs ?? null);
  if (plan.window !== null && nextMs === null)
    throw new AppError('INVALID', 'The window ends in the past.');
  const targets = await data.findTargets(database, plan.targets);
  if (targets.length === 0)
    throw new AppError(
      'INVALID',
      'No node matches the selection. Name a group, node::NAME, role::ROLE, or * for all nodes.',
    );
  checkTargetCount(targets.length);
  const candidates = await findCandidates(plan, targets, deps);
  const roles = new RoleMap(await data.findMemberships(database, clock.wallMs()));
  const included = withCanaryFirst(candidates, plan.canary).map(({ nodeId }) => nodeId);
  const waves = assignWaves(included, roles, plan.parallel);
  const hosts = candidates
    .map(({ isLeftOut: _, status: __, ...host }) => ({
      ...host,
      wave: waves.get(host.nodeId) ?? 0,
      roles: roles.rolesOf(host.nodeId),
    }))
    .sort((one, other) => (one.wave || targets.length + 1) - (other.wave || targets.length + 1));
  const hold = await data.findHold(database, clock.wallMs());
  const holds = hold === undefined ? [] : [`${hold}. No host starts until that ends.`];
  const own = candidates.filter(({ isLeftOut }) => !isLeftOut);
  const warnings = [
    ...holds,
    ...recurrenceWarnings(plan.window?.recurrence),
    ...(await findPlanWarnings(plan, own, roles, deps)),
  ];
  const singleRoles =
    plan.updates.kind === 'agent'
      ? []
      : [...new Set(included.flatMap((nodeId) => roles.singleRolesOf(nodeId)))];
  return { hosts, nextMs, singleRoles, warnings };
}

/** The rows of a new run. */
export function hostsOf({ hosts }: PatchPreview, nowMs: number): StoredHost[] {
  return hosts.map(({ nodeId, name, wave, roles, note }) => ({
    nodeId,
    name,
    wave,
    roles,
    sinceMs: nowMs,
    attempt: 1,
    isOut: false,
    ...(wave === 0 ? { state: 'skipped', reason: note } : { state: 'waiting', reason: '' }),
    packages: [],
    needsReboot: false,
    wasRebooted: false,
    bootId: '',
    output: '',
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
  const ages = await findListAges(deps, ids);
  const key = updates.kind === 'agent' ? signerOf(updates.version, deps) : '';
  const candidates: Candidate[] = [];
  for (const batch of chunked(targets, ASKED_AT_ONCE)) {
    const asked = batch.map(async ({ id: nodeId, name }): Promise<Candidate> => {
      const packages = (pending.get(nodeId) ?? []).filter(
        (one) => updates.kind !== 'packages' || updates.packages.includes(one),
      );
      const listAgeMs = ages.get(nodeId) ?? null;
      return { nodeId, name, packages, listAgeMs, ...(await askHost(plan, nodeId, key, deps)) };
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
    const status = await hosts.status(nodeId);
    const { refusals } = status;
    if (updates.kind === 'agent') return { status, ...upgradeOf(status, updates.version, key) };
    if (refusals.install !== '') return { isLeftOut: true, note: refusals.install, packages: [] };
    return { status, isLeftOut: false, note: reboot === 'never' ? '' : refusals.reboot };
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return { isLeftOut: true, note: messageOf(error), packages: [] };
  }
}

/** A host that has the version needs no permission to upgrade. */
function upgradeOf({ refusals, version, upgradeKeys }: PatchStatus, wanted: string, key: string) {
  if (version === wanted) return { isLeftOut: false, note: '', packages: [] };
  const note = refusals.upgrade || (upgradeKeys.includes(key) ? '' : UNTRUSTED);
  if (note !== '') return { isLeftOut: true, note, packages: [] };
  return { isLeftOut: false, note, packages: [`agent ${version} → ${wanted}`] };
}

function withCanaryFirst(candidates: readonly Candidate[], name: string): readonly Candidate[] {
  const included = candidates.filter(({ isLeftOut }) => !isLeftOut);
  const [canary, other] = included.filter((one) =>
    name === '' ? one.packages.length > 0 : [one.name, one.nodeId].includes(name),
  );
  if (name !== '' && other !== undefined)
    throw new AppError('INVALID', `Several hosts are named ${name}. Use the canary's node ID.`);
  if (canary !== undefined) return [canary, ...included.filter((one) => one !== canary)];
  if (name === '') return included;
  throw new AppError('INVALID', `The canary ${name} is not among the hosts that can be updated.`);
}
