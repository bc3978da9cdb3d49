import type { Member } from '@/agent/cluster/gossip/member';
import { Roster } from '@/agent/cluster/gossip/roster';

/** The agent's own list, which remembers whom it touched: whoever watches a hundred need not read all each second. */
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

  /** @returns those that came, or whose card or state changed, since it was asked last */
  takeTouched(): Member[] {
    const touched = [...this.#touched];
    this.#touched.clear();
    return touched;
  }
}
