import type { Fleet, HostName } from './fleet';
import type { Notified } from './webhook';

/** A root shell script on the fault's host, or a function for what a script cannot do. */
export type Action = string | ((fleet: Fleet) => Promise<unknown>);

export interface Fault {
  readonly id: string;
  /** The faults of a round exist at the same time. */
  readonly round: number;
  readonly host: HostName;
  /** Caused once this fault of the same round has been notified, and repaired before it. */
  readonly after?: string;
  /** The mount point of an ext4 disk to attach, and whether fstab lists it. */
  readonly disk?: { readonly path: string; readonly inFstab: boolean };
  /** Runs before the agent is installed. */
  readonly prepare?: string;
  /** OpsBro settings, for a fault that is not detected by default. */
  readonly configure?: Action;
  readonly cause: Action;
  readonly repair: Action;
  /** The check that must notify, or `node` for the node itself. */
  readonly check: string;
  readonly item?: string;
  /** The alert does not belong to a node. */
  readonly isFleetWide?: true;
  /** What the message must say about the item and the cause. */
  readonly text: RegExp;
  /** Other checks that may report the same fault, in the same alert. */
  readonly also?: readonly string[];
  /** The host also loses its way to the server, which is a second fault if the detour takes long. */
  readonly isCutOff?: true;
  /** The node on which it may also have symptoms. */
  readonly client?: HostName;
  /** A comparison with the past notices it, which takes up to 15 minutes. */
  readonly isDelayed?: true;
  /** The alert ends as no longer monitored instead of OK. */
  readonly isForgotten?: true;
  /** Caused and repaired again right after its recovery. */
  readonly relapses?: true;
}

export function isAbout(fault: Fault, { kind, nodeName, check, item = '' }: Notified): boolean {
  return (
    (fault.isFleetWide || nodeName === fault.host || nodeName === fault.client) &&
    [fault.check, ...(fault.also ?? [])].includes(kind === 'node' ? kind : check) &&
    (fault.item === undefined || item.includes(fault.item))
  );
}

export function isOfDetour(fault: Fault, { kind, nodeName, from, to }: Notified): boolean {
  const isWarning = ![from, to].includes('critical');
  return fault.isCutOff === true && nodeName === fault.host && kind === 'node' && isWarning;
}

export function isEnd({ to, isGone }: Notified): boolean {
  return to === 'ok' || isGone === true;
}
