import { signSwitch, verifiedSwitch } from '@/common/node/switch-signature';
import type { EnforcementConfig, SignedSwitch } from '@/common/protocol/enforcement-config';
import type { ServerIdentity } from '@/server/access/identity/server-identity';
import type { LiveEvent } from '@/server/platform/live/bus';
import { type KillSwitchDeps, moveSwitch } from './kill-switch';
import { findSwitch, saveConfirmed } from './switch-store';
import { findNodeWaivers } from './waiver-store';

export interface AgentEnforcementDeps extends KillSwitchDeps {
  readonly identity: Pick<ServerIdentity, 'sign' | 'keys'>;
}

type EnforcementConfigOf = (nodeId: string) => EnforcementConfig;

/** Pushes change restrictions to agents and receives their kill switch state. */
export class AgentEnforcement {
  readonly #deps: AgentEnforcementDeps;
  /** Agents woken by an event share one read and signature, so that a pause propagates quickly. */
  readonly #reads = new WeakMap<LiveEvent, Promise<EnforcementConfigOf>>();

  constructor(deps: AgentEnforcementDeps) {
    this.#deps = deps;
  }

  /** Streams a node's restrictions until `signal` aborts. */
  async *follow(nodeId: string, signal: AbortSignal): AsyncGenerator<EnforcementConfig> {
    using changes = this.#deps.bus.follow(['enforcement', 'resync'], signal);
    let reported = (await this.#read(nodeId))(nodeId);
    yield reported;
    for await (const events of changes) {
      for (const event of events) {
        const read = this.#reads.get(event) ?? this.#read();
        this.#reads.set(event, read);
        const config = (await read)(nodeId);
        if (JSON.stringify(config) !== JSON.stringify(reported)) yield config;
        reported = config;
      }
    }
  }

  /**
   * A node with a higher serial than the database indicates a restore. The serial is then raised
   * above it, and the switch is paused if either side is, so a node cannot end a pause this way.
   */
  async confirm(nodeId: string, signed: SignedSwitch): Promise<void> {
    const { database, identity } = this.#deps;
    const own = await findSwitch(database);
    if (signed.text === JSON.stringify(own)) return saveConfirmed(database, nodeId, own);
    const keyIds = (await identity.keys()).flatMap(({ id, isRetired }) => (isRetired ? [] : [id]));
    const held = verifiedSwitch(signed, keyIds);
    // Otherwise a stolen key could exhaust the serials, with effects that outlast its retirement.
    if (held === undefined || held.serial > Number.MAX_SAFE_INTEGER / 2) return;
    await saveConfirmed(database, nodeId, held);
    if (held.serial <= own.serial) return;
    await moveSwitch(this.#deps, 'server', ({ serial, pause }) =>
      held.serial > serial ? { serial: held.serial, pause: pause ?? held.pause } : undefined,
    );
  }

  /** @param only restricts the read to one node */
  async #read(only?: string): Promise<EnforcementConfigOf> {
    const { database, identity, clock } = this.#deps;
    const order = await findSwitch(database);
    const waivers = await findNodeWaivers(database, clock.wallMs(), only);
    const signed = order.serial === 0 ? null : signSwitch(order, identity);
    return (nodeId) => {
      return { switch: signed, waivers: ['', nodeId].flatMap((id) => waivers.get(id) ?? []) };
    };
  }
}
