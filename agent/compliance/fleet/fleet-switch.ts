import { existsSync } from 'node:fs';
import type { Log } from '@/common/base/log';
import { FLEET_IS_PAUSED } from '@/common/compliance/compliance';
import { switchKeyId, verifiedSwitch } from '@/common/node/switch-signature';
import {
  type SignedSwitch,
  type SwitchPosition,
  storedSwitch,
} from '@/common/protocol/enforcement-config';
import { StoredState } from '../stored-state';

export interface FleetSwitchDeps {
  readonly log: Log;
  readonly path: string;
  /** Fingerprints of the server's keys that this agent believes. */
  readonly pins: () => readonly string[];
}

interface Held {
  readonly signed: SignedSwitch;
  readonly order: SwitchPosition;
}

/** The kill switch of the fleet as this node knows it: the latest position that its server signed. */
export class FleetSwitch {
  readonly #deps: FleetSwitchDeps;
  readonly #stored: StoredState<{ held: SignedSwitch | null }>;
  #held: Held | undefined;
  /** What was stored may have been a pause, and any order of a peer may be older than it. */
  #isDamaged: boolean;

  constructor(deps: FleetSwitchDeps) {
    this.#deps = deps;
    this.#stored = new StoredState({ ...deps, form: storedSwitch });
    const signed = this.#stored.read()?.held;
    // Its key was believed when it was stored; a pause does not end with the key.
    const order = signed && verifiedSwitch(signed, [switchKeyId(signed)]);
    this.#held = signed && order ? { signed, order } : undefined;
    this.#isDamaged = signed !== null && this.#held === undefined && existsSync(deps.path);
  }

  get held(): SignedSwitch | null {
    return this.#held?.signed ?? null;
  }

  /** Why nothing is changed, as a sentence; `undefined` while changes may be made. */
  reason(): string | undefined {
    if (this.#isDamaged) {
      return `changes are paused until the server is reachable, because ${this.#deps.path} is corrupt`;
    }
    const pause = this.#held?.order.pause;
    return pause ? `${FLEET_IS_PAUSED} by ${pause.by}: ${pause.reason}` : undefined;
  }

  /** @returns whether it was signed by the server, and later than what was held */
  takeFromPeer(signed: SignedSwitch | null): boolean {
    if (signed === null || this.#isDamaged || signed.text === this.held?.text) return false;
    const order = verifiedSwitch(signed, this.#deps.pins());
    if (order === undefined || order.serial <= (this.#held?.order.serial ?? 0)) return false;
    this.#keep({ signed, order });
    return true;
  }

  /**
   * A server that is behind was restored from a backup, and lifts no pause by that. Only what a key
   * signed that counts no more gives way to anything: it was stolen, or is of a former server.
   * @returns whether something else is held now
   */
  takeFromServer(signed: SignedSwitch | null): boolean {
    const held = this.#held;
    if (!this.#isDamaged && signed?.signature === held?.signed.signature) return false;
    const pins = this.#deps.pins();
    const order = signed && verifiedSwitch(signed, pins);
    if (order === undefined) {
      this.#deps.log.error('the kill switch is not signed by the server of this node');
      return false;
    }
    const counts = held !== undefined && pins.includes(switchKeyId(held.signed));
    if (counts && (order?.serial ?? 0) < held.order.serial) return false;
    this.#keep(signed && order ? { signed, order } : undefined);
    return true;
  }

  #keep(held: Held | undefined): void {
    this.#held = held;
    this.#isDamaged = false;
    this.#stored.write({ held: this.held });
    this.#deps.log.info('fleet kill switch changed', { to: this.reason() ?? 'resumed' });
  }
}
