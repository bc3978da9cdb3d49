import { z } from 'zod';
import { StoredState } from '@/agent/platform/stored-state';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import { IS_WAIVED } from '@/common/compliance/compliance';
import { type NodeWaiver, nodeWaiver } from '@/common/protocol/enforcement-config';

export interface NodeWaiversDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly path: string;
  /** This node's current groups. */
  readonly groups: () => ReadonlySet<string>;
}

const state = z.object({ waivers: z.array(nodeWaiver).readonly(), clockSkewMs: z.number() });
type State = z.output<typeof state>;

/** The server's latest waivers. They survive restarts and expire without a server. */
export class NodeWaivers {
  readonly #deps: NodeWaiversDeps;
  readonly #stored: StoredState<State>;
  #state: State;

  constructor(deps: NodeWaiversDeps) {
    this.#deps = deps;
    this.#stored = new StoredState({ ...deps, form: state });
    this.#state = this.#stored.read() ?? { waivers: [], clockSkewMs: 0 };
  }

  /**
   * @param clockSkewMs the local wall clock minus the server's; waivers expire by the server's
   *   clock
   * @returns whether the waivers changed
   */
  replace(waivers: readonly NodeWaiver[], clockSkewMs: number): boolean {
    const isOther = JSON.stringify(waivers) !== JSON.stringify(this.#state.waivers);
    this.#state = { waivers, clockSkewMs };
    if (isOther || waivers.length > 0) this.#stored.write(this.#state);
    return isOther;
  }

  /** Why a rule is not enforced; `undefined` unless it is waived. */
  reason(rules: string, rule: string): string | undefined {
    const { clock, groups } = this.#deps;
    const ends = this.#state.waivers
      .filter((waiver) => waiver.rules === rules && ['', rule].includes(waiver.rule))
      .filter(({ group }) => group === '' || groups().has(group))
      .map(({ expiresMs }) => expiresMs);
    const endMs = Math.max(...ends);
    if (endMs <= clock.wallMs() - this.#state.clockSkewMs) return undefined;
    const until = new Date(endMs).toISOString().slice(0, 16).replace('T', ' ');
    return `${IS_WAIVED} until ${until} UTC, and not enforced`;
  }
}
