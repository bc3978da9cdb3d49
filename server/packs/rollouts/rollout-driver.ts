import { messageOf } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import { Job } from '@/common/base/job';
import { modifiesHosts } from '@/common/packs/change-kind';
import { impactKind } from '@/common/packs/pack-impact';
import type { FileDifference } from '@/common/packs/pack-revision';
import { revisionTitle } from '@/common/packs/revision-text';
import { isOpen } from '@/common/packs/rollout';
import { frozenBy } from '@/common/packs/rollout-policy';
import {
  evaluateRollout,
  isDue,
  isUnaffectedWave,
  type ObservedNode,
  pausedByNewFailure,
  type Rollout,
  release,
} from '@/common/packs/rollout-progress';
import { waveSize } from '@/common/packs/wave';
import type { Sql } from '@/server/db/database';
import type { RequestService } from '@/server/platform/requests/request-service';
import { revisionSubject } from '@/server/platform/timeline/subjects';
import { findChanged } from '../revision-store';
import { findChangedSecrets } from '../secrets/secret-impacts';
import { shippedPacks } from '../shipped-packs';
import type { ChangeTools } from './change-rollout';
import { findClientNodes } from './client-queries';
import { confirmRollbacks } from './confirm-rollbacks';
import { checkOfFile } from './edited-checks';
import { observeNodes } from './node-health-queries';
import { rollBack } from './roll-back';
import { RolloutImpacts } from './rollout-impacts';
import {
  findUnfinishedRollouts,
  firstRevisionOf,
  lockOpenRollout,
  readPolicy,
  type StoredRollout,
  saveRollout,
} from './rollout-store';
import { countFleet } from './rollout-view-queries';
import { ServiceWatch, type ServiceWatchDeps } from './service-watch';
import { wavePredicate } from './wave-text';

export interface RolloutDriverDeps extends ChangeTools, ServiceWatchDeps {
  readonly requests: RequestService;
}

const POLL_INTERVAL_MS = 2_000;
const REPUBLISH_MS = 30_000;
/** A wave needs one step to find the affected nodes, one to probe them, and one to start. */
const STEPS_MAX = 3;

interface Step {
  readonly before: StoredRollout;
  readonly after: Rollout;
  /** The nodes whose impact the next decision needs. */
  readonly missing: readonly ObservedNode[];
  /** The nodes that cannot be sent the revision before their services are probed. */
  readonly unprobed: readonly string[];
}

/** What the driver remembers of an open rollout. */
interface RolloutMemory {
  readonly firstRevision: number;
  readonly impacts: RolloutImpacts;
  readonly services: ServiceWatch;
}

const PROBE_PACK = /^(http|tcp|dns|tls)\//;

/**
 * Advances rollouts every two seconds. Each round is one transaction with all state in the
 * database, so a crash loses nothing and any server can continue.
 */
export class RolloutDriver {
  readonly #deps: RolloutDriverDeps;
  /** By scope. */
  readonly #memories = new Map<string, RolloutMemory>();

  constructor(deps: RolloutDriverDeps) {
    this.#deps = deps;
  }

  start(): Job {
    const { clock, log } = this.#deps;
    const onError = (reason: string) => log.warn('failed to check rollouts', { reason });
    return new Job({ clock, pauseMs: POLL_INTERVAL_MS, run: () => this.look(), onError }).start();
  }

  async look(): Promise<void> {
    const { database, log } = this.#deps;
    const unfinished = await findUnfinishedRollouts(database);
    for (const { scope } of unfinished.filter(({ isActive }) => isActive)) {
      try {
        await this.#round(scope);
      } catch (error) {
        // Other rollouts must still advance or roll back.
        log.warn('failed to check a rollout', { scope, reason: messageOf(error) });
      }
    }
    if (unfinished.length > 0) await confirmRollbacks(this.#deps);
  }

  /** Agents may be slow to respond, so they are asked between transactions. */
  async #round(scope: string): Promise<void> {
    for (let steps = 0; steps < STEPS_MAX; steps++) {
      const step = await this.#deps.database.transaction((sql) =>
        this.#advance(sql, scope, steps > 0),
      );
      if (step === undefined) return;
      await this.#publishStep(scope, step);
      const { impacts, services } = this.#memoryOf(step.before);
      if (isOpen(step.after.state)) services.probeDue(step.after.nodes);
      if (steps === 0 && step.missing.length > 0)
        await impacts.request(this.#deps, step.before, step.missing);
      else if (step.unprobed.length > 0) await this.#takeBaselines(services, step.unprobed);
      else return;
    }
  }

  async #takeBaselines(services: ServiceWatch, nodeIds: readonly string[]): Promise<void> {
    const { database, clock } = this.#deps;
    await services.takeBaselines(nodeIds, await findClientNodes(database, nodeIds, clock.wallMs()));
  }

  #memoryOf(rollout: StoredRollout): RolloutMemory {
    const firstRevision = firstRevisionOf(rollout);
    const known = this.#memories.get(rollout.scope);
    if (known?.firstRevision === firstRevision) return known;
    const services = new ServiceWatch(this.#deps);
    const memory = { firstRevision, services, impacts: new RolloutImpacts() };
    this.#memories.set(rollout.scope, memory);
    return memory;
  }

  async #advance(sql: Sql, scope: string, hasAsked: boolean): Promise<Step | undefined> {
    const before = await lockOpenRollout(sql, scope);
    if (before === undefined) return undefined;
    const memory = this.#memoryOf(before);
    const changed = await findChanged(sql, scope, memory.firstRevision);
    const nowMs = this.#deps.clock.wallMs();
    const { next, missing } = await decide(sql, before, { ...memory, changed, hasAsked, nowMs });
    const mayAffectServices =
      memory.impacts.changesSecrets || changed.some(({ path }) => modifiesHosts(path));
    const sent = mayAffectServices ? newlySent(before, next, memory.impacts) : [];
    const after = memory.services.withBaselines(next, sent);
    if (after === undefined) return { before, after: before, missing, unprobed: sent };
    await saveRollout(sql, before, after);
    if (after.state === 'undone') {
      const undoing = { reason: after.reason, by: 'server' } as const;
      await rollBack(sql, this.#deps, before, undoing);
    }
    return { before, after, missing: isOpen(after.state) ? missing : [], unprobed: [] };
  }

  async #publishStep(scope: string, { before, after }: Step): Promise<void> {
    const { bus, timeline, log } = this.#deps;
    if (turnsOf(before) !== turnsOf(after) || before.state !== after.state) {
      bus.publish({ kind: 'packs', scope });
    }
    if (after.state === 'undone') bus.publish({ kind: 'alerts', what: 'outside', id: '' });
    const words = wordsOf(before, after);
    if (words === undefined) return;
    const text = `revision ${after.revision} of the packs for ${scope} ${words}`;
    log.info('rollout advanced', { text });
    const first = firstRevisionOf(before);
    const isNewWave = isOpen(after.state) && after.state === before.state;
    const predicate = isNewWave ? await this.#wavePredicate(after) : words;
    await timeline.record({
      kind: 'configuration-pushed',
      nodeId: null,
      actor: 'server',
      text,
      subject: revisionSubject(scope, first),
      summary: `${revisionTitle(scope, first)} ${predicate}`,
    });
  }

  async #wavePredicate({ wave, plan, nodes }: Rollout): Promise<string> {
    const ids = nodes
      .filter((node) => node.wave === wave && node.isSent)
      .map(({ nodeId }) => nodeId);
    const sent = await this.#deps.database.prisma.node.findMany({
      where: { id: { in: ids } },
      select: { name: true },
      orderBy: { name: 'asc' },
    });
    return wavePredicate(
      wave,
      Math.max(wave, plan.waves.length),
      sent.map(({ name }) => name),
    );
  }
}

interface Decision extends RolloutMemory {
  readonly changed: readonly FileDifference[];
  /** The agents have just been asked about the impact, so no further response is awaited. */
  readonly hasAsked: boolean;
  readonly nowMs: number;
}

/** Evaluates the updated nodes, and starts the next wave if the current one is over. */
async function decide(
  sql: Sql,
  before: StoredRollout,
  { impacts, services, changed, hasAsked, nowMs }: Decision,
): Promise<{ readonly next: Rollout; readonly missing: readonly ObservedNode[] }> {
  const asked = { scope: before.scope, sinceMs: before.createdMs, nowMs };
  const nodeIds = before.nodes.map(({ nodeId }) => nodeId);
  const packs = changed
    .filter(({ path }) => modifiesHosts(path))
    .flatMap(({ path }) => path.split('/', 1));
  const isLastWave = (await countFleet(sql, before.scope, nodeIds)) === 0;
  const secrets = await findChangedSecrets(sql, before.scope, firstRevisionOf(before));
  const gate = { packs: new Set([...packs, ...secrets.map(({ pack }) => pack)]), isLastWave };
  const touched = withNewFindings(
    services.observe(before.nodes, await observeNodes(sql, { ...asked, nodeIds, gate })),
    changed,
  ).map((node) => ({ ...node, impact: impacts.of(node.nodeId) }));
  const observed = new Map(touched.map((node) => [node.nodeId, node]));
  const evaluated = evaluateRollout(before, observed, nowMs);
  const next = isLastWave ? evaluated : pausedByNewFailure(before, evaluated, observed);
  const isWaveOver = isDue(next) || needsNoHold(next, observed, impacts);
  const kinds = nodeIds.map((nodeId) => impactKind(impacts.of(nodeId)));
  const needsCanary =
    isHealthyCountWave(next) && impacts.concernsAny && !kinds.includes('affected');
  // Observing unaffected canaries for the whole period would prove nothing.
  if (!isWaveOver && !(needsCanary && kinds.every((kind) => kind === 'none')))
    return { next, missing: needsCanary ? impacts.missing(touched) : [] };
  const fleet = await observeNodes(sql, asked);
  const missing = isLastWave && isDue(next) ? [] : impacts.missing(fleet);
  if (!hasAsked && missing.length > 0) return { next, missing };
  return { next: await releaseNext(sql, next, { fleet, impacts, isWaveOver }), missing };
}

/** An unaffected first wave gets an affected canary instead, if there is one. */
function needsNoHold(
  rollout: Rollout,
  observed: ReadonlyMap<string, ObservedNode>,
  { isMeasured, concernsAny }: RolloutImpacts,
): boolean {
  return isMeasured && (rollout.wave > 1 || !concernsAny) && isUnaffectedWave(rollout, observed);
}

/** The nodes that this step sends a revision that may affect them. */
function newlySent(before: Rollout, after: Rollout, impacts: RolloutImpacts): string[] {
  if (!isOpen(after.state)) return [];
  const sent = new Set(before.nodes.filter(({ isSent }) => isSent).map(({ nodeId }) => nodeId));
  return after.nodes
    .filter(({ nodeId, isSent }) => isSent && !sent.has(nodeId))
    .map(({ nodeId }) => nodeId)
    .filter((nodeId) => !impacts.isMeasured || impactKind(impacts.of(nodeId)) !== 'none');
}

/** A wave that names a group is always observed for the whole period. */
function isHealthyCountWave({ state, reason, plan, wave }: Rollout): boolean {
  return (
    state === 'running' && reason === '' && waveSize(plan.waves[wave - 1] ?? '', 0) !== undefined
  );
}

interface Release {
  readonly fleet: readonly ObservedNode[];
  readonly impacts: RolloutImpacts;
  readonly isWaveOver: boolean;
}

/** Before the current wave is over, this can only add canaries. */
async function releaseNext(
  sql: Sql,
  rollout: Rollout,
  { fleet, impacts, isWaveOver }: Release,
): Promise<Rollout> {
  const frozen = frozenBy(await readPolicy(sql), rollout.lookedMs);
  if (frozen !== undefined) return { ...rollout, reason: frozen };
  const nodes = fleet.map((node) => ({ ...node, impact: impacts.of(node.nodeId) }));
  const next = release(rollout, nodes, rollout.lookedMs);
  return isWaveOver || (next.wave === rollout.wave && isOpen(next.state)) ? next : rollout;
}

/**
 * The rollout state that agents need. Pending nodes are notified again periodically, in case a
 * server stopped before publishing.
 */
function turnsOf({ nodes, lookedMs }: Rollout): string {
  const periodsSince = (sinceMs: number) => Math.floor((lookedMs - sinceMs) / REPUBLISH_MS);
  return nodes
    .map(({ state, sinceMs }) => (state === 'handed' ? periodsSince(sinceMs) : state))
    .join();
}

function wordsOf(before: Rollout, after: Rollout): string | undefined {
  if (after.state === 'undone') return `was stopped, and its rollback has begun: ${after.reason}`;
  if (after.state === 'paused' && before.state !== 'paused') return `was ${after.reason}`;
  if (after.state === 'done') {
    const applied = after.nodes.filter(({ state }) => state === 'taken').length;
    if (applied === 0 && after.reason !== '') return after.reason;
    return `passed its waves: ${applied} of ${formatPlural(after.nodes.length, 'node')} applied it`;
  }
  if (after.wave === before.wave) return undefined;
  const sent = after.nodes.filter(({ wave, isSent }) => wave === after.wave && isSent).length;
  return `was sent to ${formatPlural(sent, 'node')} in wave ${after.wave} of ${Math.max(after.wave, after.plan.waves.length)}`;
}

/**
 * Marks the signals of checks that a revision adds or gives new targets. They may report problems
 * that were there before, which a rollback would only hide.
 */
function withNewFindings(
  nodes: readonly ObservedNode[],
  changed: readonly FileDifference[],
): ObservedNode[] {
  const probes = changed.flatMap(({ path }) => PROBE_PACK.exec(path)?.[1] ?? []);
  const added = changed
    .filter(({ path, change }) => change === 'added' && !shippedPacks().has(path))
    .map(({ path }) => `check:${checkOfFile(path)}`);
  const isNew = (key: string) =>
    added.includes(key) || probes.some((pack) => key.startsWith(`check:${pack}.`));
  return nodes.map((node) => ({
    ...node,
    signs: node.signs.map((sign) =>
      isNew(sign.parent ?? sign.key) ? { ...sign, isNew: true } : sign,
    ),
  }));
}
