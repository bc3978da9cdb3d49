import { join } from 'node:path';
import { z } from 'zod';
import { StoredState } from '@/agent/platform/stored-state';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import {
  ENROLLED_MEMBERS_PROTOCOL,
  type EnrolledList,
  enrolledList,
  FOLLOWED_GROUPS_MAX,
} from '@/common/protocol/enrolled-members';
import type { ServerLink } from './server-link';

export interface EnrolledMembersDeps {
  readonly dataDirectory: string;
  readonly clock: Clock;
  readonly log: Log;
  readonly hasServer: () => boolean;
}

/** Why a group's list is not available. */
export type EnrolledGap = 'no-server' | 'old-server' | 'not-received' | 'too-many-groups';

const FIRST_LIST_MS = 3_000;

const knownList = enrolledList.extend({
  /** The kinds of members that the group has ever had, which distinguish an emptied list from a typo. */
  seen: z.array(z.object({ zone: z.string(), isAssigned: z.boolean() })),
});

type KnownList = z.infer<typeof knownList>;

const storedLists = z.array(z.tuple([z.string(), knownList]));

/**
 * The server's lists of the groups that templates have asked for. They are stored, so that a
 * restart or a server outage changes no file.
 */
export class EnrolledMembers {
  readonly #deps: EnrolledMembersDeps;
  readonly #stored: StoredState<z.infer<typeof storedLists>>;
  readonly #lists: Map<string, KnownList>;
  /** The groups that were asked for during this run, each with the arrival of its first list. */
  readonly #asked = new Map<string, { readonly arrived: Promise<void>; signal(): void }>();
  #link: Pick<ServerLink, 'enrolledMembers'> | 'old-server' | undefined;

  constructor(deps: EnrolledMembersDeps) {
    const path = join(deps.dataDirectory, 'enrolled-members.json');
    this.#deps = deps;
    this.#stored = new StoredState({ log: deps.log, path, form: storedLists });
    this.#lists = new Map(this.#stored.read());
  }

  /** Follows all known groups for the life of the connection, so that no stored list is outdated. */
  follow(link: Pick<ServerLink, 'enrolledMembers' | 'ended'>, protocol: number): void {
    const own = protocol >= ENROLLED_MEMBERS_PROTOCOL ? link : 'old-server';
    this.#link = own;
    void link.ended.then(() => {
      if (this.#link === own) this.#link = undefined;
    });
    for (const group of new Set([...this.#lists.keys(), ...this.#asked.keys()]))
      this.#subscribe(group);
  }

  /** Waits briefly for a group that is new to this agent. */
  async get(group: string): Promise<KnownList | EnrolledGap> {
    if (!this.#deps.hasServer()) return 'no-server';
    if (!this.#asked.has(group)) {
      if (this.#asked.size >= FOLLOWED_GROUPS_MAX) return 'too-many-groups';
      this.#ask(group);
    }
    if (this.#link === 'old-server') return 'old-server';
    if (!this.#lists.has(group) && this.#link !== undefined) {
      await new Promise<void>((resolve) => {
        const cancel = this.#deps.clock.after(FIRST_LIST_MS, resolve);
        void this.#asked.get(group)?.arrived.then(cancel).then(resolve);
      });
    }
    return this.#lists.get(group) ?? 'not-received';
  }

  /** Whether any list has this node. */
  has(nodeId: string): boolean {
    return [...this.#lists.values()].some(({ members }) =>
      members?.some(({ id }) => id === nodeId),
    );
  }

  #ask(group: string): void {
    let signal = (): void => undefined;
    const arrived = new Promise<void>((resolve) => {
      signal = resolve;
    });
    this.#asked.set(group, { arrived, signal });
    if (!this.#lists.has(group)) this.#subscribe(group);
  }

  #subscribe(group: string): void {
    if (typeof this.#link !== 'object') return;
    this.#link.enrolledMembers(group, (payload) => {
      const list = enrolledList.safeParse(payload).data;
      if (list === undefined) this.#deps.log.error('invalid members from the server', { group });
      else this.#keep(group, list);
    });
  }

  #keep(group: string, { members }: EnrolledList): void {
    const kinds = [...(this.#lists.get(group)?.seen ?? []), ...(members ?? [])].map(
      ({ zone, isAssigned }) => [`${zone} ${isAssigned}`, { zone, isAssigned }] as const,
    );
    const list = { members, seen: [...new Map(kinds).values()] };
    if (JSON.stringify(list) !== JSON.stringify(this.#lists.get(group))) {
      this.#lists.set(group, list);
      const isAsked = ([name]: [string, KnownList]): number => Number(this.#asked.has(name));
      const usedFirst = [...this.#lists].sort((one, other) => isAsked(other) - isAsked(one));
      this.#stored.write(usedFirst.slice(0, FOLLOWED_GROUPS_MAX));
    }
    this.#asked.get(group)?.signal();
  }
}
