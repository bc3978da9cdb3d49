import type { Cancel } from '@/common/base/clock';
import type { MemberChange, MemberMetadata } from '@/common/fleet/member';
import type { SuspectBroadcast } from './broadcast';

const CHANGES_MAX = 1_000;
const DETAIL_LENGTH_MAX = 512;
const SUSPICIONS_MAX = 8;

/** Member changes, oldest first. Persists across runs. */
export class History {
  readonly #changes: MemberChange[];
  readonly #listeners = new Set<(change: MemberChange) => void>();
  readonly #wallMs: () => number;

  constructor(before: readonly MemberChange[], wallMs: () => number) {
    this.#changes = before.slice(-CHANGES_MAX);
    this.#wallMs = wallMs;
  }

  get changes(): readonly MemberChange[] {
    return this.#changes;
  }

  add(
    metadata: MemberMetadata,
    change: MemberChange['change'],
    detail: string,
    suspicions: readonly SuspectBroadcast[] = [],
  ): void {
    const line: MemberChange = {
      atMs: this.#wallMs(),
      id: metadata.id,
      name: metadata.name,
      zone: metadata.zone,
      change,
      detail: detail.slice(0, DETAIL_LENGTH_MAX),
      incarnation: metadata.incarnation,
      accusations: suspicions.slice(0, SUSPICIONS_MAX).map(({ report }) => report),
    };
    this.#changes.push(line);
    if (this.#changes.length > CHANGES_MAX) this.#changes.shift();
    for (const listener of this.#listeners) listener(line);
  }

  onChange(listener: (change: MemberChange) => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
