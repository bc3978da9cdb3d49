import type { LogEntry, Snapshot } from './raft-messages';

/** What a node must remember across a crash. */
export interface RaftState {
  readonly term: number;
  readonly votedFor: string | null;
  readonly snapshot: Snapshot;
  /** The entries that follow the snapshot. */
  readonly entries: readonly LogEntry[];
}

/** Each call is durable when it returns. After one throws, the node must not be used again. */
export interface RaftStorage {
  saveVote(term: number, votedFor: string | null): void;
  /** Replaces the entries from `index` on. */
  append(index: number, entries: readonly LogEntry[]): void;
  replace(state: RaftState): void;
}

/** The persistent state in memory. Every change is stored before it becomes visible. */
export class RaftLog {
  readonly #storage: RaftStorage;
  #state: RaftState;

  constructor(state: RaftState, storage: RaftStorage) {
    this.#state = state;
    this.#storage = storage;
  }

  get state(): RaftState {
    return this.#state;
  }

  get lastIndex(): number {
    return this.#state.snapshot.index + this.#state.entries.length;
  }

  get lastTerm(): number {
    return this.#state.entries.at(-1)?.term ?? this.#state.snapshot.term;
  }

  /** Undefined for an index that is compacted or beyond the end. */
  termAt(index: number): number | undefined {
    const { snapshot } = this.#state;
    return index === snapshot.index ? snapshot.term : this.entryAt(index)?.term;
  }

  entryAt(index: number): LogEntry | undefined {
    return this.#state.entries[index - this.#state.snapshot.index - 1];
  }

  entriesAfter(index: number): LogEntry[] {
    return this.#state.entries.slice(index - this.#state.snapshot.index);
  }

  /** The configuration in effect at an index. It applies once it is in the log, committed or not. */
  configuration(atIndex = this.lastIndex): { index: number; voters: string[] } {
    const { snapshot } = this.#state;
    for (let index = atIndex; index > snapshot.index; index--) {
      const command = this.entryAt(index)?.command;
      if (command?.op === 'voters') return { index, voters: command.voters };
    }
    return snapshot;
  }

  saveVote(term: number, votedFor: string | null): void {
    this.#storage.saveVote(term, votedFor);
    this.#state = { ...this.#state, term, votedFor };
  }

  append(index: number, added: readonly LogEntry[]): void {
    this.#storage.append(index, added);
    this.#state = withEntries(this.#state, index, added);
  }

  /** Keeps the entries after the snapshot only if this log contains its last entry. */
  install(snapshot: Snapshot): void {
    const isPrefix = this.termAt(snapshot.index) === snapshot.term;
    const entries = isPrefix ? this.entriesAfter(snapshot.index) : [];
    const state = { ...this.#state, snapshot, entries };
    this.#storage.replace(state);
    this.#state = state;
  }
}

export function withEntries(
  state: RaftState,
  index: number,
  added: readonly LogEntry[],
): RaftState {
  const kept = state.entries.slice(0, index - state.snapshot.index - 1);
  return { ...state, entries: [...kept, ...added] };
}
