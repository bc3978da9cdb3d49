import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import { REPORT_INTERVAL_MS, STALE_AFTER_MS } from '@/common/fleet/node';
import { peerConsensus } from '@/common/fleet/peer-verdict';
import type { Database } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import type { RequestService } from '@/server/platform/requests/request-service';
import { LivenessProbes } from './liveness-probes';
import type { Noted, Opinion, OpinionStore, SuspectedNode } from './opinion-store';

export interface PeerFailureDetectorDeps {
  readonly database: Database;
  readonly opinions: OpinionStore;
  readonly requests: RequestService;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
  /** Only the holder runs failure detection. */
  readonly claim: Claim;
}

/** Also polled, because witnesses become stale without an event. */
const ROUND_MS = 5_000;
/** Batches the simultaneous reports of a failure. */
const BATCH_DELAY_MS = 250;
/** Peers are consulted after this long without a report, before the UI would show "no data". */
const DOUBT_MS = 15_000;
/** A report is overdue after this time. */
const OVERDUE_MS = REPORT_INTERVAL_MS + 2_000;

/**
 * Records the peers' verdict in each node's row. Before accepting that a node is down, it probes
 * the node over its session, since a node partitioned only from its peers still responds.
 */
export class PeerFailureDetector {
  readonly #deps: PeerFailureDetectorDeps;
  readonly #presences: LivenessProbes;
  readonly #job: Job;

  constructor(deps: PeerFailureDetectorDeps) {
    this.#deps = deps;
    this.#presences = new LivenessProbes({ ...deps, onAnswer: () => this.#reported() });
    this.#job = new Job({
      clock: deps.clock,
      claim: deps.claim,
      pauseMs: ROUND_MS,
      run: () => this.#look(),
      onError: (reason) => deps.log.warn('failed to evaluate peer reports', { reason }),
    });
  }

  start(): void {
    const reported = this.#deps.bus.follow('members', this.#job.signal);
    void (async () => {
      for await (const _ of reported) this.#reported();
    })();
    this.#job.start();
  }

  async stop(): Promise<void> {
    await this.#job.stop();
    await this.#presences.stop();
  }

  /** Resolves once the current round is written and pending probes have finished. */
  async idle(): Promise<void> {
    await this.#job.idle();
    await this.#presences.idle();
  }

  /** The delay starts after the current round, so that constant reports leave the database a pause. */
  #reported(): void {
    void this.#job.idle().then(() => this.#job.wakeWithin(BATCH_DELAY_MS));
  }

  async #look(): Promise<void> {
    const { opinions, clock } = this.#deps;
    const nowMs = clock.wallMs();
    const staleBefore = new Date(nowMs - STALE_AFTER_MS);
    const doubted = await opinions.doubted(new Date(nowMs - DOUBT_MS), staleBefore);
    const ids = doubted.map(({ id }) => id);
    const bySubject = gathered(await opinions.opinions(ids, staleBefore));
    this.#presences.forgetOld();
    const found = doubted.map((node) => this.#evaluate(node, bySubject.get(node.id) ?? [], nowMs));
    await this.#note(found.filter(isChange));
  }

  #evaluate(node: SuspectedNode, opinions: readonly Opinion[], nowMs: number): Change {
    // A node that changes zone is not gone, even if the old zone missed its leave.
    const isOfMove = ({ state, zone, subjectZone }: Opinion) =>
      node.zone !== '' && (state === 'left' ? zone : (subjectZone ?? node.zone)) !== node.zone;
    const held = peerConsensus(
      opinions
        .filter((one) => !isOfMove(one))
        .map(({ state, zone }) => ({ state, isOfZone: zone === node.zone })),
    );
    if (held === 'dead' || held === 'left') return { node, ...this.#gone(node, held, nowMs) };
    const mayAnswer = nowMs - node.lastReportMs <= STALE_AFTER_MS;
    if (held === 'suspect' && mayAnswer) this.#presences.probeEarly(node);
    // A suspicion resolves within seconds; keep the previous state until then.
    const isReached = held === 'alive' || (held === 'suspect' && node.state === 'alive');
    if (isReached && nowMs - node.lastReportMs >= DOUBT_MS)
      return { node, ...unconfirmed('alive') };
    if (held === 'suspect') return { node, ...unconfirmed(held) };
    // A confirmed verdict persists even if no witness remains.
    return { node, ...(held === undefined && isConfirmed(node) ? noted(node) : NOTHING) };
  }

  #gone(node: SuspectedNode, held: 'dead' | 'left', nowMs: number): Noted {
    const silentMs = nowMs - node.lastReportMs;
    const isKnown = node.state === held && (isConfirmed(node) || silentMs < OVERDUE_MS);
    if (isKnown) return noted(node);
    const isHere = silentMs <= STALE_AFTER_MS && this.#presences.take(node);
    if (isHere === undefined) return noted(node);
    return isHere ? unconfirmed(held) : confirmed(held, this.#deps.clock.wallMs(), node);
  }

  async #note(changes: readonly Change[]): Promise<void> {
    if (changes.length === 0) return;
    const { database, claim, opinions, bus, log } = this.#deps;
    const noted = await database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      const done: Change[] = [];
      for (const change of changes) {
        if (await opinions.note(sql, change.node, change)) done.push(change);
      }
      return done;
    });
    for (const { node, state } of noted) {
      log.info('peer-reported state changed', { node: node.id, state: state || 'nothing' });
      bus.publish({ kind: 'node', nodeId: node.id });
    }
  }
}

interface Change extends Noted {
  readonly node: SuspectedNode;
}

const NOTHING: Noted = { state: '', confirmedAt: null };

function unconfirmed(state: Noted['state']): Noted {
  return { state, confirmedAt: null };
}

/** Never earlier than the last report, which another server may have timestamped. */
function confirmed(state: Noted['state'], nowMs: number, { lastReportMs }: SuspectedNode): Noted {
  return { state, confirmedAt: new Date(Math.max(nowMs, lastReportMs)) };
}

function isConfirmed({ confirmedMs, lastReportMs }: SuspectedNode): boolean {
  return confirmedMs !== null && confirmedMs >= lastReportMs;
}

function noted({ state, confirmedMs }: SuspectedNode): Noted {
  return {
    state,
    confirmedAt: confirmedMs === null ? null : new Date(confirmedMs),
  };
}

function isChange({ node, state, confirmedAt }: Change): boolean {
  return node.state !== state || node.confirmedMs !== (confirmedAt?.getTime() ?? null);
}

function gathered(opinions: readonly Opinion[]): ReadonlyMap<string, readonly Opinion[]> {
  const bySubject = new Map<string, Opinion[]>();
  for (const one of opinions) {
    const others = bySubject.get(one.subject);
    if (others === undefined) bySubject.set(one.subject, [one]);
    else others.push(one);
  }
  return bySubject;
}
