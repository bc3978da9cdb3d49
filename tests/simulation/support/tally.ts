import type { ClusterEvent, MemberChange } from '@/common/fleet/member';
import type { Agenda } from './agenda';
import type { SimCluster } from './sim-cluster';
import type { SimMember, Witness } from './sim-member';

/** Counts membership events for measurements, without scanning lists. */
export class Tally implements Witness {
  readonly #knowing = new Map<string, Map<number, number>>();
  #agenda: Agenda | undefined;
  /** Suspicions and deaths reported for members that were always healthy. */
  falseSuspicions = 0;
  falseDeaths = 0;
  readonly #ill = new Set<string>();

  /** Earlier events are not counted. */
  watch({ agenda }: SimCluster): void {
    this.#agenda = agenda;
  }

  /** From now on, reporting this member as failed is correct. */
  isIll(id: string): void {
    this.#ill.add(id);
  }

  changed(member: SimMember, { change, id }: MemberChange): void {
    if (this.#agenda === undefined) return;
    if (change === 'suspected' && !this.#ill.has(id)) this.falseSuspicions += 1;
    if (change === 'died' && !this.#ill.has(id)) this.falseDeaths += 1;
    this.#note(member, `${change} ${id}`);
  }

  heard(member: SimMember, { id }: ClusterEvent): void {
    this.#note(member, `event ${id}`);
  }

  #note(member: SimMember, key: string): void {
    if (this.#agenda === undefined) return;
    let knowing = this.#knowing.get(key);
    if (knowing === undefined) {
      knowing = new Map();
      this.#knowing.set(key, knowing);
    }
    if (!knowing.has(member.machine.index)) knowing.set(member.machine.index, this.#agenda.nowMs);
  }

  /** When that many knew it; undefined while fewer do. */
  knownMs(
    change: MemberChange['change'] | 'event',
    id: string,
    members: number,
  ): number | undefined {
    const times = [...(this.#knowing.get(`${change} ${id}`)?.values() ?? [])];
    return times.sort((one, other) => one - other)[members - 1];
  }
}
