import type { Member } from '@/agent/cluster/gossip/member';
import { Roster } from '@/agent/cluster/gossip/roster';

/**
 * The agent's roster with change tracking, so that observers need not scan a hundred members every
 * second.
 */
export class WatchedRoster extends Roster {
  readonly #touched = new Set<Member>();

  override add(member: Member): void {
    super.add(member);
    this.#touched.add(member);
  }

  override remove(member: Member): void {
    super.remove(member);
    this.#touched.delete(member);
  }

  override change(member: Member, to: Parameters<Roster['change']>[1]): void {
    super.change(member, to);
    this.#touched.add(member);
  }

  /** @returns members added, or whose metadata or state changed, since the last call */
  takeTouched(): Member[] {
    const touched = [...this.#touched];
    this.#touched.clear();
    return touched;
  }
}
