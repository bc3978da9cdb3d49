import type { Clock } from '@/common/base/clock';
import type { EnrolledList, EnrolledMember } from '@/common/protocol/enrolled-members';
import type { Sql } from '@/server/db/database';
import { SharedRead } from '@/server/db/shared-read';
import type { Bus } from '@/server/platform/live/bus';
import { listEnrolledMembers } from './enrolled-member-queries';

export interface EnrolledMemberFeedDeps {
  readonly database: Sql;
  readonly bus: Bus;
  readonly clock: Clock;
}

/** New addresses and new nodes publish no event of their own. */
const REFRESH_MS = 10_000;
const REST_MS = 250;
/** An agent accepts messages of 1 MiB. */
const LIST_BYTES_MAX = 1_000_000;

/** Sends the enrolled members of a group to the agents whose templates list them. */
export class EnrolledMemberFeed {
  readonly #deps: EnrolledMemberFeedDeps;
  readonly #read: SharedRead<ReadonlyMap<string, readonly EnrolledMember[]>>;

  constructor(deps: EnrolledMemberFeedDeps) {
    this.#deps = deps;
    this.#read = new SharedRead({
      clock: deps.clock,
      read: () => listEnrolledMembers(deps.database),
      restMsAfter: () => REST_MS,
    });
  }

  /** Streams the list and its changes until `signal` aborts. */
  async *follow(group: string, signal: AbortSignal): AsyncIterable<EnrolledList> {
    const { bus, clock } = this.#deps;
    using changes = bus.follow(['groups', 'zones', 'resync'], signal);
    let sinceMs = clock.nowMs();
    let wake = (): void => undefined;
    let isChanged = false;
    void (async () => {
      for await (const _ of changes) {
        isChanged = true;
        sinceMs = clock.nowMs();
        wake();
      }
      wake();
    })();
    let sent = '';
    while (!signal.aborted) {
      isChanged = false;
      const groups = await this.#read.since(Math.max(sinceMs, clock.nowMs() - REFRESH_MS));
      const members = [...(groups.get(group) ?? [])];
      const json = JSON.stringify(members);
      if (json !== sent)
        yield { members: Buffer.byteLength(json) > LIST_BYTES_MAX ? null : members };
      sent = json;
      if (isChanged || signal.aborted) continue;
      await new Promise<void>((resolve) => {
        const cancel = clock.after(REFRESH_MS, resolve);
        wake = () => {
          cancel();
          resolve();
        };
      });
    }
  }
}
