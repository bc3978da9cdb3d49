import { messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import { modifiesHosts } from '@/common/packs/change-kind';
import { impactKind } from '@/common/packs/pack-impact';
import type { FileDifference } from '@/common/packs/pack-revision';
import { isOpen } from '@/common/packs/rollout';
import { frozenBy } from '@/common/packs/rollout-policy';
import {
  evaluateRollout,
  isDue,
  type ObservedNode,
  type Rollout,
  release,
} from '@/common/packs/rollout-progress';
import { waveSize } from '@/common/packs/wave';
import type { Sql } from '@/server/db/database';
import type { RequestService } from '@/server/platform/requests/request-service';
import { findChanged } from '../revision-store';
import { shippedPacks } from '../shipped-packs';
import type { ChangeTools } from './change-rollout';
import { observeNodes } from './node-health-queries';
import { rollBack } from './roll-back';
import { RolloutImpacts } from './rollout-impacts';
import {
  lockOpenRollout,
  readPolicy,
  type StoredRollout,
  saveRollout,
  scopesWithActiveRollout,
} from './rollout-store';
import { countFleet } from './rollout-view-queries';

export interface RolloutDriverDeps extends ChangeTools {
  readonly log: Log;
  readonly requests: RequestService;
}

const POLL_INTERVAL_MS = 2_000;
const REPUBLISH_MS = 30_000;

interface Step {
  readonly before: StoredRollout;
  readonly after: Rollout;
  /** The nodes whose impact the next decision needs. */
  readonly missing: readonly ObservedNode[];
}

const PROBE_PACK = /^(http|tcp|dns|tls)\//;
const CHECK_FILE = /^([^/]+)\/(?:checks|monitoring)\/(.+)\.ya?ml$/;

/**
 * Advances rollouts every two seconds. Each round is one transaction with all state in the
 * database, so a crash loses nothing and any server can continue.
 */
export class RolloutDriver {
  readonly #deps: RolloutDriverDeps;
  /** By scope. */
  readonly #impacts = new Map<string, RolloutImpacts>();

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
    for (const scope of await scopesWithActiveRollout(database)) {
      try {
        const step = await this.#step(scope, false);
        if (step === undefined || step.missing.length === 0) continue;
        // Outside the transaction, because agents may be slow to respond.
        await this.#impactsOf(step.before).request(this.#deps, step.before, step.missing);
        await this.#step(scope, true);
      } catch (error) {
        // Other rollouts must still advance or roll back.
        log.warn('failed to check a rollout', { scope, reason: messageOf(error) });
      }
    }
  }

  async #step(scope: string, hasAsked: boolean): Promise<Step | undefined> {
    const step = await this.#deps.database.transaction((sql) =>
      this.#advance(sql, scope, hasAsked),
    );
    if (step !== undefined) await this.#publishStep(scope, step);
    return step;
  }

  #impactsOf({ scope, revision }: StoredRollout): RolloutImpacts {
    const known = this.#impacts.get(scope);
    const impacts = known?.revision === revision ? known : new RolloutImpacts(revision);
    this.#impacts.set(scope, impacts);
    return impacts;
  }

  async #advance(sql: Sql, scope: string, hasAsked: boolean): Promise<Step | undefined> {
    const before = await lockOpenRollout(sql, scope);
    if (before === undefined) return undefined;
    const nowMs = this.#deps.clock.wallMs();
    const asked = { scope, sinceMs: before.createdMs, nowMs };
    const nodeIds = before.nodes.map(({ nodeId }) => nodeId);
    const changed = await findChanged(sql, scope, before.revision);
    const packs = changed
      .filter(({ path }) => modifiesHosts(path))
      .flatMap(({ path }) => path.split('/', 1));
    const isLastWave = (await countFleet(sql, scope, nodeIds)) === 0;
    const gate = { packs: new Set(packs), isLastWave };
    const touched = withoutNewFindings(
      await observeNodes(sql, { ...asked, nodeIds, gate }),
      changed,
    );
    let after = evaluateRollout(before, new Map(touched.map((node) => [node.nodeId, node])), nowMs);
    const impacts = this.#impactsOf(before);
    const kinds = nodeIds.map((nodeId) => impactKind(impacts.of(nodeId)));
    const needsCanary =
      isHealthyCountWave(after) && impacts.concernsAny && !kinds.includes('affected');
    let missing = needsCanary ? impacts.missing(touched) : [];
    // Observing unaffected canaries for the whole period would prove nothing.
    if (isDue(after) || (needsCanary && kinds.every((kind) => kind === 'none'))) {
      const fleet = await observeNodes(sql, asked);
      missing = impacts.missing(fleet);
      if (hasAsked || isLastWave || missing.length === 0)
        after = await releaseNext(sql, after, fleet, impacts);
    }
    await saveRollout(sql, before, after);
    if (after.state === 'undone') {
      const undoing = { reason: after.reason, by: 'server' } as const;
      await rollBack(sql, this.#deps, before, undoing);
    }
    return { before, after, missing: isLastWave ? [] : missing };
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
    await timeline.record({ kind: 'configuration-pushed', nodeId: null, actor: 'server', text });
  }
}

/** A wave that names a group is always observed for the whole period. */
function isHealthyCountWave({ state, reason, plan, wave }: Rollout): boolean {
  return (
    state === 'running' && reason === '' && waveSize(plan.waves[wave - 1] ?? '', 0) !== undefined
  );
}

/** Before a wave is due, this can only add canaries. */
async function releaseNext(
  sql: Sql,
  rollout: Rollout,
  fleet: readonly ObservedNode[],
  impacts: RolloutImpacts,
): Promise<Rollout> {
  const frozen = frozenBy(await readPolicy(sql), rollout.lookedMs);
  if (frozen !== undefined) return { ...rollout, reason: frozen };
  const nodes = fleet.map((node) => ({ ...node, impact: impacts.of(node.nodeId) }));
  const next = release(rollout, nodes, rollout.lookedMs);
  return isDue(rollout) || (next.wave === rollout.wave && isOpen(next.state)) ? next : rollout;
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
  if (after.state === 'undone') return `was rolled back automatically: ${after.reason}`;
  if (!isOpen(after.state)) return 'is fully deployed';
  if (after.wave === before.wave) return undefined;
  const reached = after.nodes.filter(({ wave }) => wave === after.wave).length;
  return `advanced to wave ${after.wave} of ${Math.max(after.wave, after.plan.waves.length)}: ${reached} of its nodes`;
}

/**
 * Drops the signals of checks that a revision adds or gives new targets. They report problems that
 * were there before, and a rollback would only hide them.
 */
function withoutNewFindings(
  nodes: readonly ObservedNode[],
  changed: readonly FileDifference[],
): ObservedNode[] {
  const probes = changed.flatMap(({ path }) => PROBE_PACK.exec(path)?.[1] ?? []);
  const added = changed
    .filter(({ path, change }) => change === 'added' && !shippedPacks().has(path))
    .map(({ path }) => path.replace(CHECK_FILE, 'check:$1.$2'));
  const isNew = (key: string) =>
    added.includes(key) || probes.some((pack) => key.startsWith(`check:${pack}.`));
  return nodes.map((node) => ({
    ...node,
    signs: node.signs.filter(({ key, parent }) => !isNew(parent ?? key)),
  }));
}
