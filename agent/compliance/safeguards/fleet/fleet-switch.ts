import { existsSync } from 'node:fs';
import { StoredState } from '@/agent/platform/stored-state';
import type { Log } from '@/common/base/log';
import { FLEET_IS_PAUSED } from '@/common/compliance/compliance';
import { switchKeyId, verifiedSwitch } from '@/common/node/switch-signature';
import {
  type SignedSwitch,
  type SwitchPosition,
  storedSwitch,
} from '@/common/protocol/enforcement-config';

export interface FleetSwitchDeps {
  readonly log: Log;
  readonly path: string;
  /** Fingerprints of the trusted server keys. */
  readonly pins: () => readonly string[];
}

interface Held {
  readonly signed: SignedSwitch;
  readonly order: SwitchPosition;
}

/** This node's copy of the fleet kill switch: the latest server-signed state. */
export class FleetSwitch {
  readonly #deps: FleetSwitchDeps;
  readonly #stored: StoredState<{ held: SignedSwitch | null }>;
  #held: Held | undefined;
  /** The lost state may have been a pause, and any peer's state may be older. */
  #isDamaged: boolean;

  constructor(deps: FleetSwitchDeps) {
    this.#deps = deps;
    this.#stored = new StoredState({ ...deps, form: storedSwitch });
    const signed = this.#stored.read()?.held;
    // Its key was trusted when it was stored. A pause outlasts the key.
    const order = signed && verifiedSwitch(signed, [switchKeyId(signed)]);
    this.#held = signed && order ? { signed, order } : undefined;
    this.#isDamaged = signed !== null && this.#held === undefined && existsSync(deps.path);
  }

  get held(): SignedSwitch | null {
    return this.#held?.signed ?? null;
  }

  /** Why changes are paused; `undefined` if they are allowed. */
  reason(): string | undefined {
    if (this.#isDamaged) {
      return `changes are paused until the server is reachable, because ${this.#deps.path} is corrupt`;
    }
    const pause = this.#held?.order.pause;
    return pause ? `${FLEET_IS_PAUSED} by ${pause.by}: ${pause.reason}` : undefined;
  }

  /** @returns whether it is server-signed and newer than the current state */
  takeFromPeer(signed: SignedSwitch | null): boolean {
    if (signed === null || this.#isDamaged || signed.text === this.held?.text) return false;
    const order = verifiedSwitch(signed, this.#deps.pins());
    if (order === undefined || order.serial <= (this.#held?.order.serial ?? 0)) return false;
    this.#keep({ signed, order });
    return true;
  }

  /**
   * A server with an older state was restored from a backup, which must not lift a pause. Only a
   * state signed by a key that is no longer trusted (stolen, or of a former server) is always
   * replaced.
   * @returns whether the state changed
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
