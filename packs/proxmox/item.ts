import { type Finding, withinBytes } from '@/agent/collectors/findings';
import { clipped } from '@/common/base/text';

/** An entry for a check with `for_each`. */
export type Item = {
  readonly name: string;
  readonly state: Finding['state'] | 'unknown';
  readonly text: string;
  /** Usage, which the check compares with the item's thresholds. */
  readonly percent?: number;
  readonly is_forgettable?: boolean;
  /** It stands for items that could not be read, whose open problems stay open. */
  readonly is_list?: boolean;
  /** Shows a skipped item as pending. */
  readonly pending_reason?: string;
};

const ORDER: readonly Item['state'][] = ['unknown', 'critical', 'warning', 'skipped', 'ok'];

export function worstOf<Status extends Pick<Item, 'state'>>(
  statuses: readonly Status[],
): Status | undefined {
  return byState(statuses)[0];
}

/** If they do not all fit, the healthy and emptiest items are omitted first. */
export function bounded(items: readonly Item[], bytesMax: number): Item[] {
  const fullestFirst = items.toSorted((a, b) => (b.percent ?? 0) - (a.percent ?? 0));
  return withinBytes(byState(fullestFirst), bytesMax);
}

/** @param name what could not be read, such as `replication status` */
export function unreadable(name: string, reason: string): Item {
  const text = `the Proxmox ${name} is unknown: ${reason}`;
  return { name, state: 'unknown', text, is_forgettable: false, is_list: true };
}

/** An item that cannot be judged yet. An open problem stays open. */
export function pending(name: string, reason: string): Item {
  return { name, state: 'skipped', text: '', pending_reason: reason };
}

/** `a, b, c and 2 more` */
export function someOf(names: readonly (string | number)[]): string {
  const more = names.length - 3;
  return `${names.slice(0, 3).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

/** An error message of Proxmox, as one short line. */
export function reasonText(message: string): string {
  return clipped(message.replace(/[\p{Cc}\s]+/gu, ' ').trim(), 200);
}

/** `2026-03-01 02:00 UTC`. Unlike an age, it does not change with every run. */
export function timeText(seconds: number): string {
  return `${new Date(seconds * 1_000).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

function byState<Status extends Pick<Item, 'state'>>(statuses: readonly Status[]): Status[] {
  return statuses.toSorted((a, b) => ORDER.indexOf(a.state) - ORDER.indexOf(b.state));
}
