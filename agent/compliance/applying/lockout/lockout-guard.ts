import type { ServerReach } from '@/agent/uplink/server-reach';
import type { Cancel, Clock } from '@/common/base/clock';
import { MINUTE_MS } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { OutstandingStep } from '@/common/compliance/convergence';
import type { Change } from '../../planning/change';
import type { Step } from '../../planning/step';
import type { PauseSwitch } from '../../safeguards/pause-switch';
import type { StoredSteps } from '../stored-steps';
import { LockoutHolds } from './lockout-holds';
import type { LockoutStore, StepChange, Undone } from './lockout-store';
import { changedValues } from './network-state';
import { addNetworkChanges, PassRecord } from './pass-record';
import type { HostNetwork } from './restore-network';

export interface LockoutGuardDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly store: LockoutStore;
  readonly network: HostNetwork;
  /** Absent if this agent has no server. */
  readonly server: ServerReach | undefined;
  readonly pause: Pick<PauseSwitch, 'reason' | 'despiteFleetPause'>;
  readonly states: Pick<StoredSteps, 'update' | 'save'>;
  readonly passes: () => {
    readonly isBusy: boolean;
    exclusively<Result>(work: () => Promise<Result>): Promise<Result>;
    recheck(): Promise<void>;
    invalidate(): void;
    packMark(pack: string): string;
  };
  readonly undo: (changes: readonly StepChange[]) => Promise<Undone['steps']>;
  readonly onConfirmed: () => void;
  readonly onUndone: (undone: Undone) => void;
}

const UNCONFIRMED = 'applied, but not confirmed yet by a new connection to the server';
const CONFIRM_MS = 2 * MINUTE_MS;
/** A command may return just before its change takes effect. */
const SETTLE_MS = 1_000;
const PROBE_INTERVAL_MS = 5_000;
/** The time for the network to come up after a boot, or to recover after an undo. */
const RECOVERY_MS = 30_000;

/**
 * Confirms each change with a new connection to the server, or undoes it. An open connection
 * proves nothing, because a firewall usually lets it continue.
 */
export class LockoutGuard {
  readonly holds: LockoutHolds;
  readonly #deps: LockoutGuardDeps;
  /** The passes in progress, innermost first. */
  #records: readonly PassRecord[] = [];
  /** The monotonic times at which a change may first be confirmed, and is undone. */
  readonly #times = new WeakMap<
    StepChange,
    { readonly fromMs: number; readonly untilMs: number }
  >();
  #verifyUntilMs = 0;
  #reachedMs = Number.NEGATIVE_INFINITY;
  #cancel: Cancel | undefined;
  #probing: Promise<void> | undefined;
  #isStopped = false;

  constructor(deps: LockoutGuardDeps) {
    this.#deps = deps;
    this.holds = new LockoutHolds(deps.store);
  }

  get hasStoredWork(): boolean {
    const { unconfirmed, undone } = this.#deps.store.state;
    return unconfirmed.length + undone.length > 0;
  }

  /** Continues with what the previous agent left. Call it before the first pass. */
  async recover(): Promise<void> {
    const { store, clock, network } = this.#deps;
    const interrupted = store.state.unconfirmed.filter(({ endedMs }) => endedMs === undefined);
    const baseline = interrupted.length > 0 ? store.baseline() : undefined;
    const changed = baseline && changedValues(baseline, await network.read());
    for (const change of interrupted) addNetworkChanges(change, changed ?? {});
    this.#complete(interrupted);
    store.setBaseline(undefined);
    for (const change of store.state.unconfirmed) {
      const leftMs = Math.min(CONFIRM_MS, (change.endedMs ?? 0) + CONFIRM_MS - clock.wallMs());
      // An agent that keeps crashing must not postpone the undo forever.
      const leastMs = change.starts++ === 0 ? RECOVERY_MS : 0;
      this.#times.set(change, { fromMs: 0, untilMs: clock.nowMs() + Math.max(leftMs, leastMs) });
    }
    // A reboot has removed firewall rules and routes, which are then applied and confirmed again.
    this.#unsettle(store.state.unconfirmed);
    this.#verifyUntilMs = clock.nowMs() + RECOVERY_MS;
    store.save();
    this.#schedule(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  /** @param isReload other rules have been loaded since the agent started */
  rulesLoaded(isReload: boolean): void {
    const { store, server, passes } = this.#deps;
    if (isReload) store.state.isFromServer = server?.route() !== undefined;
    const isReplaced = ({ pack, packMark }: Undone['steps'][number]): boolean =>
      passes().packMark(pack) !== packMark;
    if (this.holds.release(({ steps }) => steps.some(isReplaced))) void passes().recheck();
  }

  /** Runs a pass, and then begins to confirm its changes. */
  async guard(steps: readonly Step[], pass: () => Promise<void>): Promise<void> {
    const { store, network, server, passes } = this.#deps;
    if (server === undefined || !steps.some(({ isEnforced }) => isEnforced)) return pass();
    const record = new PassRecord(steps, {
      ...{ store, network, route: this.#route(), isBeside: this.#records.length > 0 },
      packMark: (pack) => passes().packMark(pack),
    });
    this.#records = [record, ...this.#records];
    try {
      await pass();
    } finally {
      await record.finish();
      this.#records = this.#records.filter((other) => other !== record);
      if (record.changes.size > 0) this.#complete([...record.changes.values()]);
    }
  }

  /**
   * Call before each change.
   * @param rules the journal names of the rules that it serves
   * @returns receives the change's journal ID
   */
  async before(change: Change, rules: readonly string[]): Promise<(id: string) => void> {
    for (const record of this.#records) {
      const owners = record.stepsOf(rules);
      if (owners.length > 0) return record.before(change, owners);
    }
    return () => undefined;
  }

  /** The steps with unconfirmed changes, even if their rules have been removed. */
  outstanding(): OutstandingStep[] {
    const waiting = this.#deps.store.state.unconfirmed.filter(needsConfirmation);
    return [...new Map(waiting.map(({ key, pack }) => [key, pack]))].map(([key, pack]) => {
      const at = key.indexOf(': ');
      const [rules, rule] = [key.slice(0, at), key.slice(at + 2)];
      return { pack, rules, rule, code: 'pending', reason: UNCONFIRMED };
    });
  }

  /** While earlier changes are unconfirmed, they may be why the server is not connected. */
  #route(): StepChange['route'] {
    const { store, server, clock } = this.#deps;
    const earlier = store.state.unconfirmed.find(({ route }) => route !== undefined)?.route;
    const isRecent = clock.nowMs() - this.#reachedMs < RECOVERY_MS;
    return earlier ?? server?.route() ?? (isRecent ? 'relay' : undefined);
  }

  /** Keeps the changes of an ended pass that need a confirmation. */
  #complete(changes: readonly StepChange[]): void {
    const { store, clock } = this.#deps;
    const { state } = store;
    const earlier = state.unconfirmed.filter((change) => !changes.includes(change));
    const kept = changes.filter(
      (change) => needsConfirmation(change) || earlier.some(({ key }) => key === change.key),
    );
    state.unconfirmed = state.unconfirmed.filter(
      (change) => earlier.includes(change) || kept.includes(change),
    );
    for (const change of kept) {
      change.endedMs = clock.wallMs();
      const nowMs = clock.nowMs();
      this.#times.set(change, { fromMs: nowMs + SETTLE_MS, untilMs: nowMs + CONFIRM_MS });
    }
    store.save();
    if (kept.length > 0) this.#schedule(SETTLE_MS);
  }

  /** Makes requested changes count as such when they are applied again. */
  #unsettle(changes: readonly Pick<StepChange, 'key' | 'isRequested'>[]): void {
    const { states } = this.#deps;
    for (const { key, isRequested } of changes)
      if (isRequested) states.update(key, { settled: undefined });
    states.save();
  }

  #schedule(delayMs: number): void {
    const { clock, store } = this.#deps;
    const { unconfirmed, undone } = store.state;
    const hasWork =
      unconfirmed.some((change) => this.#times.has(change)) ||
      undone.some(({ verdict }) => verdict !== 'cause');
    if (this.#isStopped || this.#probing !== undefined || !hasWork) return;
    this.#cancel?.();
    this.#cancel = clock.after(delayMs, () => {
      this.#probing = this.#probeAndSchedule();
    });
  }

  async #probeAndSchedule(): Promise<void> {
    const isReached = await this.#probe().catch((error: unknown) => {
      this.#deps.log.error('failed to confirm or undo changes', { reason: messageOf(error) });
      return false;
    });
    this.#probing = undefined;
    this.#schedule(isReached ? SETTLE_MS : PROBE_INTERVAL_MS);
  }

  /** @returns whether the server was reached */
  async #probe(): Promise<boolean> {
    const { store, clock, passes, pause } = this.#deps;
    const error = store.state.undoing ?? (await this.#confirm());
    if (error === undefined || this.#isStopped) return true;
    if (clock.nowMs() >= this.#verifyUntilMs) this.#decide(false);
    const isOverdue = (change: StepChange): boolean =>
      clock.nowMs() >= (this.#times.get(change)?.untilMs ?? Number.POSITIVE_INFINITY);
    if (store.state.undoing === undefined && !store.state.unconfirmed.some(isOverdue)) return false;
    // A pass that the undo waits for may correct the cause.
    const known = passes().isBusy ? undefined : error;
    // A fleet pause must not keep a host locked out. A pause on the host is its owner's decision.
    await passes().exclusively(() => pause.despiteFleetPause(() => this.#undo(known)));
    return false;
  }

  /** @returns why no new connection could be opened */
  async #confirm(): Promise<string | undefined> {
    const { store, clock, server, onConfirmed } = this.#deps;
    const { state } = store;
    const covered = state.unconfirmed.filter(
      (change) => clock.nowMs() >= (this.#times.get(change)?.fromMs ?? Number.POSITIVE_INFINITY),
    );
    const waiting = state.undone.filter(({ verdict }) => verdict === 'verifying');
    const all = [...covered, ...waiting.flatMap(({ steps }) => steps)];
    const error = await server?.probe(
      all.some(({ route }) => route === 'direct') ? 'direct' : 'relay',
    );
    if (error !== undefined || this.#isStopped) return error;
    this.#reachedMs = clock.nowMs();
    state.unconfirmed = state.unconfirmed.filter((change) => !covered.includes(change));
    this.holds.confirm(covered);
    store.save();
    if (covered.length > 0) onConfirmed();
    this.#decide(true);
    return undefined;
  }

  /** Decides whether undone changes were the cause, and lets the others be applied again. */
  #decide(isReached: boolean): void {
    const { store, passes } = this.#deps;
    const isReleased = isReached && this.holds.releaseAfterOutage();
    const decided = store.state.undone.filter(({ verdict }) => verdict === 'verifying');
    for (const undone of decided)
      undone.verdict = isReached || this.holds.isRepeated(undone) ? 'cause' : 'outage';
    store.save();
    if (isReleased || decided.length > 0) void passes().recheck();
  }

  /** @param known the error of a probe since the last pass */
  async #undo(known: string | undefined): Promise<void> {
    const { store, pause, log, undo, clock } = this.#deps;
    const { state } = store;
    if (this.#isStopped || pause.reason() !== undefined) return;
    state.undoing ??= known ?? (await this.#confirm());
    const error = state.undoing;
    if (error === undefined) return;
    store.save();
    log.warn('undoing changes, because the server is not reachable after them', { reason: error });
    const steps = await undo(state.unconfirmed);
    this.#unsettle(steps);
    const undone: Undone = { verdict: 'verifying', error: error.replace(/\.$/, ''), steps };
    Object.assign(state, {
      unconfirmed: [],
      undoing: undefined,
      undone: [...state.undone, undone],
    });
    store.save();
    this.#verifyUntilMs = clock.nowMs() + RECOVERY_MS;
    this.#deps.passes().invalidate();
    this.#deps.onUndone(undone);
    // A rollback or a correction may have arrived over the open connection.
    this.rulesLoaded(false);
  }
}

/**
 * Repairs of drift and new lists of members count only if they change the network. Otherwise a
 * server outage would bring back a dead backend.
 */
function needsConfirmation({ ids, route, isRequested, affectsNetwork }: StepChange): boolean {
  if (ids.length === 0) return false;
  return route === undefined ? affectsNetwork : isRequested || affectsNetwork;
}
