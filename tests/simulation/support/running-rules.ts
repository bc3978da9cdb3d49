import { isPresent } from '@/agent/cluster/gossip/broadcast';
import type { ClusterEvent, MemberChange, MemberMetadata } from '@/common/fleet/member';
import type { SimCluster } from './sim-cluster';
import { isSelected } from './sim-keys';
import type { SimMember, Witness } from './sim-member';

export interface Breach {
  readonly rule: string;
  readonly atMs: number;
  readonly detail: string;
}

interface Memory {
  readonly incarnations: Map<string, number>;
  /** The run that left, by member: the `bootEpochMs` of its metadata. */
  readonly left: Map<string, number>;
  readonly heard: Set<string>;
  /** The newest metadata with which each member was considered up in this run, and since when. */
  readonly shown: Map<string, { readonly incarnation: number; readonly atMs: number }>;
}

/** A list exchange, a probe and an unconfirmed suspicion timeout among a hundred members. */
const JUST_MS = 25_000 + 1_000 + 24_000;

/** Invariants that must always hold, checked on demand and on member events. */
export class RunningRules implements Witness {
  readonly breaches: Breach[] = [];
  /** Once set, no live member may be declared dead. */
  isAtRest = false;
  /** The malicious member, which may legitimately be declared dead. */
  liarId: string | undefined;
  readonly #memories = new Map<string, Memory>();
  #cluster: SimCluster | undefined;

  watch(cluster: SimCluster): void {
    this.#cluster = cluster;
  }

  changed(member: SimMember, change: MemberChange): void {
    const isAccused = change.change === 'suspected' || change.change === 'died';
    if (isAccused && change.accusations.length === 0) {
      this.#breach('nobody is held for gone without evidence', `${member.id}: ${change.id}`);
    }
    if (!(this.#cluster?.isReal ?? true) && !change.accusations.every(isSelected)) {
      this.#breach('nobody accuses in the name of another', `${member.id}: ${change.id}`);
    }
    if (change.change === 'died' && this.isAtRest && this.#isUp(change.id)) {
      this.#breach('nobody who is up is declared dead in peace', `${member.id}: ${change.id}`);
    }
  }

  heard(member: SimMember, event: ClusterEvent): void {
    const { heard } = this.#memoryOf(member);
    if (heard.has(event.id)) {
      this.#breach('an event is heard once', `${member.id}: ${event.payload}`);
    }
    heard.add(event.id);
  }

  hasHeard(member: SimMember, event: ClusterEvent): boolean {
    return this.#memoryOf(member).heard.has(event.id);
  }

  /** Whether the observer just received metadata that it had not seen since starting. */
  wasJustShown(observer: string, subject: string): boolean {
    return this.#instancesOf(observer).some(
      (one) => this.#nowMs - (this.#memoryOf(one).shown.get(subject)?.atMs ?? -Infinity) < JUST_MS,
    );
  }

  look(): void {
    for (const member of this.#cluster?.members ?? []) {
      if (member.gossip !== undefined && !member.isStill) this.#lookAt(member);
    }
  }

  #lookAt(member: SimMember): void {
    const memory = this.#memoryOf(member);
    for (const { metadata, state } of member.takeChanged()) {
      this.#incarnation(member, memory, metadata.id, metadata.incarnation);
      if (isPresent(state)) this.#shown(memory, metadata);
      if (state === 'left') memory.left.set(metadata.id, metadata.bootEpochMs);
      else this.#returned(member, memory, metadata, state);
    }
  }

  #shown({ shown }: Memory, { id, incarnation }: MemberMetadata): void {
    const isNew = incarnation > (shown.get(id)?.incarnation ?? -1);
    if (isNew) shown.set(id, { incarnation, atMs: this.#nowMs });
  }

  #incarnation(member: SimMember, memory: Memory, id: string, incarnation: number): void {
    const before = memory.incarnations.get(id) ?? -1;
    if (incarnation < before) {
      const detail = `${member.id}: ${id} from ${before} to ${incarnation}`;
      this.#breach('no incarnation goes backwards', detail);
    }
    if (incarnation !== before) memory.incarnations.set(id, incarnation);
  }

  /** It may have restarted and left again before this member learned of either. */
  #returned(member: SimMember, memory: Memory, metadata: MemberMetadata, state: string): void {
    const { id, bootEpochMs } = metadata;
    if (!memory.left.has(id)) return;
    const instances = this.#instancesOf(id);
    const isGone = instances.length === 1 && instances[0]?.hasLeft === true;
    if (!isGone) memory.left.delete(id);
    if (memory.left.get(id) !== bootEpochMs || id === this.liarId) return;
    const detail = `${member.id} holds ${id} for ${state}`;
    this.#breach('who left is not seen again without a new start', detail);
  }

  #memoryOf(member: SimMember): Memory {
    const key = `${member.machine.index}.${member.runs}`;
    let memory = this.#memories.get(key);
    if (memory === undefined) {
      memory = { incarnations: new Map(), left: new Map(), heard: new Set(), shown: new Map() };
      this.#memories.set(key, memory);
    }
    return memory;
  }

  #instancesOf(id: string): SimMember[] {
    return this.#cluster?.members.filter((member) => member.id === id) ?? [];
  }

  #isUp(id: string): boolean {
    if (id === this.liarId) return false;
    return this.#instancesOf(id).some(({ gossip, hasLeft }) => gossip !== undefined && !hasLeft);
  }

  #breach(rule: string, detail: string): void {
    this.breaches.push({ rule, atMs: this.#nowMs, detail });
  }

  get #nowMs(): number {
    return this.#cluster?.agenda.nowMs ?? 0;
  }
}
