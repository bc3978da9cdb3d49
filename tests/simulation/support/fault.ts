import type { Weather } from './weather';

/** A fault in a simulated cluster. Members are indexes; times are simulation time. */
export type Fault = MemberFault | NetworkFault;

export type MemberFault =
  /** The process dies; its host still refuses connections. */
  | { readonly kind: 'crash'; readonly member: number }
  /** The host goes down too. */
  | { readonly kind: 'power-off'; readonly member: number }
  /** A first start or a restart. Without state, the member has only its key and seeds. */
  | { readonly kind: 'start'; readonly member: number; readonly hasState: boolean }
  | { readonly kind: 'leave'; readonly member: number }
  /** The process is stopped while the host clock runs. */
  | { readonly kind: 'pause'; readonly member: number; readonly durationMs: number }
  /** The host and its monotonic clock are suspended; the wall clock catches up afterwards. */
  | { readonly kind: 'sleep'; readonly member: number; readonly durationMs: number }
  | { readonly kind: 'jump-clock'; readonly member: number; readonly byMs: number }
  /** A copy of the host's disk starts elsewhere while the original keeps running. */
  | { readonly kind: 'clone'; readonly member: number }
  /** Its groups change. */
  | { readonly kind: 'change'; readonly member: number }
  | { readonly kind: 'tell'; readonly member: number }
  /** The member moves to another zone and restarts gossip there. */
  | { readonly kind: 'move'; readonly member: number; readonly zone: string };

export type NetworkFault =
  /** Each member's side. */
  | { readonly kind: 'partition'; readonly sides: readonly number[]; readonly durationMs: number }
  /** A one-way link failure. */
  | {
      readonly kind: 'deafen';
      readonly from: number;
      readonly to: number;
      readonly durationMs: number;
    }
  | { readonly kind: 'weather'; readonly weather: Weather };

export interface DatedFault {
  readonly atMs: number;
  readonly fault: Fault;
}

/** One line per fault, for failure output. */
export function faultLines(faults: readonly DatedFault[]): string {
  return faults
    .map(({ atMs, fault }) => `  ${(atMs / 1_000).toFixed(3).padStart(9)} s  ${faultText(fault)}`)
    .join('\n');
}

function faultText(fault: Fault): string {
  const { kind, ...rest } = fault;
  const words = Object.entries(rest).map(([name, value]) => `${name} ${valueText(value)}`);
  return [kind, ...words].join(', ');
}

function valueText(value: unknown): string {
  if (typeof value === 'number') return String(Math.round(value * 1_000) / 1_000);
  return JSON.stringify(value);
}
