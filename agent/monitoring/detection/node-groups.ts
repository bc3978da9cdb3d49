import { StateWriter } from '@/agent/platform/state-writer';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { GroupChange, GroupMembership } from '@/common/monitoring/detection';
import { GroupMemberships, type GroupOrigin } from './group-memberships';
import type { GroupStore } from './group-store';

export interface NodeGroupsDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly store: GroupStore;
}

const GIVEN: GroupOrigin = { source: 'given', detector: '' };
const CONFIGURED: GroupOrigin = { source: 'configured', detector: '' };
const HISTORY_MAX = 1_000;

/** This node's groups, with history, persistence and change listeners. */
export class NodeGroups {
  readonly #deps: NodeGroupsDeps;
  readonly #ledger: GroupMemberships;
  readonly #stateWriter: StateWriter;
  readonly #listeners: ((change: GroupChange) => void)[] = [];
  #history: readonly GroupChange[];

  constructor(deps: NodeGroupsDeps) {
    this.#deps = deps;
    const kept = deps.store.read();
    this.#ledger = new GroupMemberships(kept.memberships);
    this.#history = kept.history.slice(-HISTORY_MAX);
    this.#stateWriter = new StateWriter({ clock: deps.clock, write: () => this.#write() });
  }

  /** Sets the groups assigned on the server. */
  setGiven(groups: readonly string[]): void {
    this.give(GIVEN, groups);
  }

  /** Sets the groups from the agent's configuration. */
  setConfigured(groups: readonly string[]): void {
    this.give(CONFIGURED, groups);
  }

  /** Replaces the groups of one source. */
  give(giver: GroupOrigin, groups: readonly string[]): void {
    const before = this.#ledger.memberships;
    const changes = this.#ledger.assign(giver, groups, this.#deps.clock.wallMs());
    if (this.#ledger.memberships === before) return;
    this.#history = [...this.#history, ...changes].slice(-HISTORY_MAX);
    this.#stateWriter.remember(true);
    for (const change of changes) this.#publish(change);
  }

  /** @param listener called when the node joins or leaves a group; must not throw */
  onChange(listener: (change: GroupChange) => void): void {
    this.#listeners.push(listener);
  }

  /** The groups from all sources, unique and sorted by name. */
  all(): readonly string[] {
    return this.#ledger.groups;
  }

  names(): ReadonlySet<string> {
    return this.#ledger.names;
  }

  /** Server-assigned and configured groups. */
  static(): readonly string[] {
    return this.#ledger.staticGroups;
  }

  /** Groups from detectors and the hosting provider, whether or not they are also assigned. */
  detected(): readonly string[] {
    return this.memberships()
      .filter(({ source }) => source !== 'given' && source !== 'configured')
      .map(({ group }) => group);
  }

  configured(): readonly string[] {
    return this.#ledger.of(CONFIGURED);
  }

  of(giver: GroupOrigin): readonly string[] {
    return this.#ledger.of(giver);
  }

  givers(): readonly GroupOrigin[] {
    return this.#ledger.origins();
  }

  memberships(): readonly GroupMembership[] {
    return this.#ledger.memberships;
  }

  /** Oldest first. */
  history(): readonly GroupChange[] {
    return this.#history;
  }

  /** Persists the groups. */
  stop(): void {
    this.#stateWriter.stop();
  }

  #publish(change: GroupChange): void {
    const { group, source, detector } = change;
    const message = change.change === 'added' ? 'group joined' : 'group left';
    this.#deps.log.info(message, { group, source, detector });
    for (const listener of this.#listeners) listener(change);
  }

  #write(): void {
    this.#deps.store.write({ memberships: this.#ledger.memberships, history: this.#history });
  }
}
