import type { Cancel } from '@/common/base/clock';
import type { EventLog } from './event-log';
import type { GossipDeps, RememberedMember, Snapshot } from './gossip-deps';
import type { History } from './history';
import type { LocalMember } from './local-member';
import { Member } from './member';
import type { Roster } from './roster';
import type { SuspicionLimit } from './suspicion-limit';

/** The delay before a change is saved. */
const SAVE_AFTER_MS = 5_000;
/** The minimum interval between saves, because each writes the whole list. */
const SAVE_INTERVAL_MS = 30_000;
const TIDY_INTERVAL_MS = 60_000;

interface MemoryParts {
  readonly own: LocalMember;
  readonly roster: Roster;
  readonly history: History;
  readonly events: EventLog;
  readonly limit: SuspicionLimit;
}

/** Persists state across runs and expires old state. */
export class Persistence {
  readonly #deps: GossipDeps;
  readonly #parts: MemoryParts;
  #cancelSave: Cancel | null = null;
  #savedMs = Number.NEGATIVE_INFINITY;
  #cancelTidy: Cancel = () => {};

  constructor(deps: GossipDeps, parts: MemoryParts) {
    this.#deps = deps;
    this.#parts = parts;
  }

  /** Restores members of the previous run. They count as dead until seen, and serve as seeds. */
  recall(snapshot: Snapshot | undefined): void {
    const { membersMax } = this.#deps.config;
    const { own, roster } = this.#parts;
    for (const remembered of snapshot?.members ?? []) {
      const { id, zone } = remembered.broadcast.metadata;
      if (id === own.metadata.id || zone !== own.metadata.zone || roster.size >= membersMax)
        continue;
      const member = this.#recalled(remembered);
      if (member !== null) roster.add(member);
    }
  }

  /** @returns null for an expired member or invalid metadata */
  #recalled({ left, broadcast, sinceMs, state }: RememberedMember): Member | null {
    const { clock, keys } = this.#deps;
    const isGone = state === 'left' || state === 'dead';
    const ageMs = isGone ? Math.max(0, clock.wallMs() - sinceMs) : 0;
    if (isGone && ageMs > this.#retentionMs(state)) return null;
    if (!keys.verify(broadcast, broadcast.lineage)) return null;
    const member = new Member(broadcast, clock.nowMs() - ageMs);
    member.state = state === 'left' ? 'left' : 'dead';
    member.left = left;
    member.isRemembered = state !== 'left';
    return member;
  }

  start(): void {
    this.#cancelTidy = this.#deps.clock.after(TIDY_INTERVAL_MS, () => {
      this.#tidy();
      this.start();
    });
  }

  stop(): void {
    this.#cancelTidy();
    this.save();
  }

  /** Marks the state as needing a save. */
  touch(): void {
    if (this.#cancelSave !== null) return;
    const { clock } = this.#deps;
    const restMs = this.#savedMs + SAVE_INTERVAL_MS - clock.nowMs();
    this.#cancelSave = clock.after(Math.max(SAVE_AFTER_MS, restMs), () => this.save());
  }

  save(): void {
    this.#cancelSave?.();
    this.#cancelSave = null;
    const { history, own, roster } = this.#parts;
    const { clock, store } = this.#deps;
    if (store === null) return;
    this.#savedMs = clock.nowMs();
    const wallOffsetMs = clock.wallMs() - clock.nowMs();
    const members = [...roster.all()].map(({ changedMs, left, broadcast, state }) => {
      return { broadcast: broadcast, state, left, sinceMs: Math.round(changedMs + wallOffsetMs) };
    });
    store.save({
      incarnation: own.metadata.incarnation,
      members,
      history: [...history.changes],
    });
  }

  #tidy(): void {
    const { events, history, limit, roster } = this.#parts;
    const nowMs = this.#deps.clock.nowMs();
    for (const member of roster.gone()) {
      const retentionMs = this.#retentionMs(member.state === 'left' ? 'left' : 'dead');
      if (nowMs - member.changedMs <= retentionMs) continue;
      roster.remove(member);
      history.add(member.broadcast.metadata, 'forgotten', member.state);
    }
    events.prune();
    limit.prune(nowMs);
  }

  #retentionMs(state: 'dead' | 'left'): number {
    const { deadKeptMs, leftKeptMs } = this.#deps.config;
    return state === 'dead' ? deadKeptMs : leftKeptMs;
  }
}
