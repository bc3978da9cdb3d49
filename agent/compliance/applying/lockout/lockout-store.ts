import { join } from 'node:path';
import { z } from 'zod';
import { StoredState } from '@/agent/platform/stored-state';
import type { Log } from '@/common/base/log';
import { unlinkIfThere } from '@/common/node/atomic-file';
import type { NetworkState } from './network-state';

/** What one step changed in one pass. */
const stepChange = z.object({
  key: z.string(),
  /** Its name in the journal, and the desired state that it applied. */
  rule: z.string(),
  version: z.string(),
  pack: z.string(),
  /** Identifies all rules of its pack at the time. */
  packMark: z.string(),
  /** It applied a changed definition or an operator's request, and not only corrected drift. */
  isRequested: z.boolean(),
  /** It is a generator that lists the members of services. */
  listsMembers: z.boolean(),
  /** The host reached the server before the pass, and whether it needed a relay. */
  route: z.enum(['direct', 'relay']).optional(),
  /** The journal IDs of its changes and commands. */
  ids: z.array(z.string()),
  network: z.record(z.string(), z.string().nullable()),
  /** It changed the firewall, a route, a network setting or name resolution. */
  affectsNetwork: z.boolean(),
  /** The wall time at which its pass ended. */
  endedMs: z.number().optional(),
  /** How often the agent has started since. */
  starts: z.number().default(0),
});
export type StepChange = z.output<typeof stepChange>;

/** Undone changes, which are not applied again yet. */
const undone = z.object({
  /**
   * `verifying`: it is not known yet whether the undo helped. `cause`: it did. `outage`: it did
   * not, so the changes wait for the server.
   */
  verdict: z.enum(['verifying', 'cause', 'outage']),
  /** Why no connection could be opened. */
  error: z.string(),
  steps: z.array(
    stepChange.omit({ network: true, endedMs: true, starts: true }).extend({
      /** What could not be restored. */
      left: z.array(z.string()),
    }),
  ),
});
export type Undone = z.output<typeof undone>;

const state = z.object({
  version: z.literal(1),
  /** The loaded rules arrived while the server was connected. */
  isFromServer: z.boolean(),
  /** Oldest first. */
  unconfirmed: z.array(stepChange),
  /** The error that began an undo, until it is complete. */
  undoing: z.string().optional(),
  undone: z.array(undone),
  /** The rules and pack marks that were applied again after an outage, until they are confirmed. */
  repeated: z.array(z.string()),
});
type State = z.output<typeof state>;

const network = z.object({
  values: z.record(z.string(), z.string()),
  unread: z.string().array().readonly(),
});

/** Keeps unconfirmed and undone changes across crashes and reboots. Call `save` after an edit. */
export class LockoutStore {
  readonly state: State;
  readonly #stored: StoredState<State>;
  readonly #baseline: StoredState<NetworkState>;
  readonly #baselinePath: string;
  #saved: string;

  constructor({ log, directory }: { readonly log: Log; readonly directory: string }) {
    this.#stored = new StoredState({ log, path: join(directory, 'lockout.json'), form: state });
    this.#baselinePath = join(directory, 'network-baseline.json');
    this.#baseline = new StoredState({ log, path: this.#baselinePath, form: network });
    const empty = { isFromServer: false, unconfirmed: [], undone: [], repeated: [] };
    this.state = this.#stored.read() ?? { version: 1, ...empty };
    this.#saved = JSON.stringify(this.state);
  }

  save(): void {
    const text = JSON.stringify(this.state);
    if (text !== this.#saved && this.#stored.write(this.state)) this.#saved = text;
  }

  /** The journal entries that an undo may need. */
  ids(): string[] {
    return this.state.unconfirmed.flatMap(({ ids }) => ids);
  }

  /** The network before the step that was running when the previous agent exited. */
  baseline(): NetworkState | undefined {
    return this.#baseline.read();
  }

  setBaseline(baseline: NetworkState | undefined): void {
    if (baseline === undefined) unlinkIfThere(this.#baselinePath);
    else this.#baseline.write(baseline);
  }
}
