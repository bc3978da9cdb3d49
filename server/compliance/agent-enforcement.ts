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

type OrdersOf = (nodeId: string) => EnforcementConfig;

/** Pushes change restrictions to agents and receives their kill switch state. */
export class AgentEnforcement {
  readonly #deps: AgentEnforcementDeps;
  /** One read and one signature for all agents that an event wakes: a pause waits for no more. */
  readonly #reads = new WeakMap<LiveEvent, Promise<OrdersOf>>();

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
        const orders = (await read)(nodeId);
        if (JSON.stringify(orders) !== JSON.stringify(reported)) yield orders;
        reported = orders;
      }
    }
  }

  /**
   * A node that holds a later position than the database shows that this was restored. The switch is
   * then set above it, and to a pause if either says so: no node can lift one this way.
   */
  async confirm(nodeId: string, signed: SignedSwitch): Promise<void> {
    const { database, identity } = this.#deps;
    const own = await findSwitch(database);
    if (signed.text === JSON.stringify(own)) return saveConfirmed(database, nodeId, own);
    const keyIds = (await identity.keys()).flatMap(({ id, isRetired }) => (isRetired ? [] : [id]));
    const held = verifiedSwitch(signed, keyIds);
    // Else a stolen key could use up all numbers, and outlast its retirement.
    if (held === undefined || held.serial > Number.MAX_SAFE_INTEGER / 2) return;
    await saveConfirmed(database, nodeId, held);
    if (held.serial <= own.serial) return;
    await moveSwitch(this.#deps, 'server', ({ serial, pause }) =>
      held.serial > serial ? { serial: held.serial, pause: pause ?? held.pause } : undefined,
    );
  }

  /** @param only the one node that is asked for; any by default */
  async #read(only?: string): Promise<OrdersOf> {
    const { database, identity, clock } = this.#deps;
    const order = await findSwitch(database);
    const waivers = await findNodeWaivers(database, clock.wallMs(), only);
    const signed = order.serial === 0 ? null : signSwitch(order, identity);
    return (nodeId) => {
      return { switch: signed, waivers: ['', nodeId].flatMap((id) => waivers.get(id) ?? []) };
    };
  }
}
