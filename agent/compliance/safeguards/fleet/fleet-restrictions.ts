import { join } from 'node:path';
import type { EnforcementFollower } from '@/agent/uplink/enforcement-follower';
import { readServerFile } from '@/agent/uplink/server-file';
import type { Uplink } from '@/agent/uplink/uplink';
import type { UplinkStatus } from '@/agent/uplink/uplink-status';
import type { Cancel } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { enforcementConfig, type SignedSwitch } from '@/common/protocol/enforcement-config';
import { FleetSwitch } from './fleet-switch';
import { NodeWaivers } from './node-waivers';
import { SwitchPeers, type SwitchPeersDeps } from './switch-peers';

export interface FleetRestrictionsDeps extends Pick<SwitchPeersDeps, 'clock' | 'random' | 'log'> {
  readonly config: { readonly dataDirectory: string };
  readonly uplink: Pick<Uplink, 'follow'> & { status(): Pick<UplinkStatus, 'state' | 'serverUrl'> };
}

interface OwnNode extends Pick<SwitchPeersDeps, 'cluster'> {
  readonly groups: { names(): ReadonlySet<string> };
}

/** Enough time for an agent without its server to query several peers. */
const STARTUP_WAIT_MS = 10_000;

/** Server-side restrictions on changes: the fleet pause and waivers. */
export class FleetRestrictions implements EnforcementFollower {
  /** Rules are enforced only after this: the fleet may have been paused while the agent was down. */
  readonly ready: Promise<void>;
  readonly #deps: FleetRestrictionsDeps;
  readonly #switch: FleetSwitch;
  readonly #waivers: NodeWaivers;
  readonly #peers: SwitchPeers;
  readonly #listeners = new Set<() => void>();
  #setReady: () => void = () => undefined;
  #cancelWait: Cancel = () => undefined;

  constructor(deps: FleetRestrictionsDeps, { cluster, groups }: OwnNode) {
    const { clock, random, config, uplink } = deps;
    const log = deps.log.part('compliance');
    const at = (name: string) => join(config.dataDirectory, 'compliance', name);
    this.#deps = deps;
    this.ready = new Promise((resolve) => {
      this.#setReady = resolve;
    });
    this.#switch = new FleetSwitch({ log, path: at('switch.json'), pins: () => this.#pins() });
    this.#waivers = new NodeWaivers({
      clock,
      log,
      path: at('waivers.json'),
      groups: () => groups.names(),
    });
    this.#peers = new SwitchPeers({
      clock,
      random,
      log,
      cluster,
      isConnected: () => uplink.status().state === 'connected',
      held: () => this.held,
      offer: (signed) => {
        if (!this.#switch.takeFromPeer(signed)) return;
        this.#peers.spread('peer');
        this.#changed();
      },
    });
  }

  /** Call before the uplink starts. */
  start(): void {
    const { clock, uplink } = this.#deps;
    if (uplink.status().serverUrl === null) {
      this.#setReady();
      return;
    }
    uplink.follow({ enforcement: this });
    this.#cancelWait = clock.after(STARTUP_WAIT_MS, this.#setReady);
    this.#peers.start();
  }

  /** Call after the rules are stopped. Releases waiting runs. */
  stop(): void {
    this.#peers.stop();
    this.#cancelWait();
    this.#setReady();
  }

  get held(): SignedSwitch | null {
    return this.#switch.held;
  }

  /** Why changes are paused. */
  pause(): string | undefined {
    return this.#switch.reason();
  }

  /**
   * Why a rule is not enforced.
   * @param rules the server's ID of its file
   */
  waiver(rules: string, rule: string): string | undefined {
    return this.#waivers.reason(rules, rule);
  }

  take(payload: unknown, clockSkewMs: number): void {
    const { data, error } = enforcementConfig.safeParse(payload);
    if (data === undefined) {
      this.#deps.log.error('invalid kill switch or waivers', { reason: error.message });
      return;
    }
    const hasMoved = this.#switch.takeFromServer(data.switch);
    if (hasMoved) this.#peers.spread('server');
    if (this.#waivers.replace(data.waivers, clockSkewMs) || hasMoved) this.#changed();
    this.#setReady();
  }

  onChange(listener: () => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #changed(): void {
    for (const listener of this.#listeners) listener();
  }

  #pins(): readonly string[] {
    try {
      return readServerFile(this.#deps.config.dataDirectory)?.keys ?? [];
    } catch (error) {
      this.#deps.log.warn('the server key is unknown', { reason: messageOf(error) });
      return [];
    }
  }
}
