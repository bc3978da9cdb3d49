import { type Change, objectOf } from '../../planning/change';
import type { Step } from '../../planning/step';
import type { LockoutStore, StepChange } from './lockout-store';
import { changedValues, type NetworkState, type PreviousValues } from './network-state';
import type { HostNetwork } from './restore-network';

export interface PassRecordDeps {
  readonly store: LockoutStore;
  readonly network: HostNetwork;
  /** How the host reached the server, if it did. */
  readonly route: StepChange['route'];
  readonly packMark: (pack: string) => string;
  /** The pass runs while another waits for a program, and that one's baseline stays stored. */
  readonly isBeside: boolean;
}

const NAME_RESOLUTION = ['/etc/hosts', '/etc/resolv.conf', '/etc/nsswitch.conf'];

/**
 * Stores the changes of one pass before they are made. It reads the network between the commands
 * of different steps, because a command's words do not show its effect.
 */
export class PassRecord {
  readonly changes = new Map<Step, StepChange>();
  readonly #steps: readonly Step[];
  readonly #deps: PassRecordDeps;
  /** The network, and the steps whose commands have run since it was read. */
  #reading: { readonly state: NetworkState; readonly owners: readonly Step[] } | undefined;

  constructor(steps: readonly Step[], deps: PassRecordDeps) {
    this.#steps = steps;
    this.#deps = deps;
  }

  /** @param rules names in the journal */
  stepsOf(rules: readonly string[]): Step[] {
    const named = this.#steps.filter((step) => step.isEnforced && rules.includes(step.author.rule));
    // A rule and a generator can have the same name.
    const active = named.filter((step) => step.isDue || step.owed.length > 0);
    return active.length > 0 ? active : named;
  }

  /** @returns receives the change's journal ID */
  async before(change: Change, owners: readonly Step[]): Promise<(id: string) => void> {
    const records = owners.filter((step) => this.#isRecorded(step)).map((step) => this.#of(step));
    const earlier = this.#reading?.owners;
    const isCommand = change.is === 'command';
    const isSame =
      earlier?.length === owners.length && owners.every((one) => earlier.includes(one));
    if (earlier === undefined ? records.length > 0 : isCommand && !isSame)
      await this.#read(isCommand ? owners : []);
    return (id) => {
      for (const record of records) {
        record.ids.push(id);
        record.affectsNetwork ||= NAME_RESOLUTION.includes(objectOf(change));
      }
      this.#deps.store.save();
    };
  }

  /** Call when the pass has ended. */
  async finish(): Promise<void> {
    if (this.#reading === undefined) return;
    if (this.#reading.owners.length > 0) await this.#attribute();
    if (!this.#deps.isBeside) this.#deps.store.setBaseline(undefined);
  }

  /** A removal of access is never undone, and cannot affect the agent's connection. */
  #isRecorded(step: Step): boolean {
    if (step.rule.definition.keepOnDisconnect === true || step.isRemoval) return false;
    return (
      this.#deps.route !== undefined || (step.isChanged && this.#deps.store.state.isFromServer)
    );
  }

  #of(step: Step): StepChange {
    const known = this.changes.get(step);
    if (known !== undefined) return known;
    const { key, pack, author, file } = step;
    const { store, route, packMark } = this.#deps;
    const listsMembers = file.compiled.listsMembers === true;
    const record: StepChange = {
      ...{ key, pack, route, rule: author.rule, version: author.version },
      // Its commands may activate files that an earlier pass wrote.
      ids: step.restorable,
      ...{ network: {}, affectsNetwork: false, starts: 0 },
      packMark: packMark(pack),
      listsMembers,
      // A drain launches the generators that list members, too.
      isRequested: step.isChanged || (step.isManual && !listsMembers),
    };
    this.changes.set(step, record);
    store.state.unconfirmed.push(record);
    return record;
  }

  async #read(owners: readonly Step[]): Promise<void> {
    const state = await this.#attribute();
    this.#reading = { state, owners };
    if (!this.#deps.isBeside) this.#deps.store.setBaseline(state);
  }

  /** Assigns the changes since the last reading to the steps whose commands ran. */
  async #attribute(): Promise<NetworkState> {
    const state = await this.#deps.network.read();
    const { state: before = state, owners = [] } = this.#reading ?? {};
    const changed = changedValues(before, state);
    for (const step of owners) {
      const record = this.changes.get(step);
      if (record !== undefined) addNetworkChanges(record, changed);
    }
    this.#deps.store.save();
    return state;
  }
}

export function addNetworkChanges(record: StepChange, changed: PreviousValues): void {
  record.network = { ...changed, ...record.network };
  record.affectsNetwork ||= Object.keys(changed).length > 0;
}
