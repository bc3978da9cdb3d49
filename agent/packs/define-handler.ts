import type { CollectorParameters } from '@/agent/collectors/define-collector';
import type { CheckState } from '@/common/base/check-state';
import type { ComplianceReport, ComplianceState } from '@/common/compliance/compliance';
import type { MemberChange } from '@/common/fleet/member';
import type { CheckReport } from '@/common/monitoring/check-report';
import type { GroupChange } from '@/common/monitoring/detection';

/** Handler events and their payloads. */
export interface HandlerEvents {
  /** A local check has run. When flapping ends, `before` is the state before it began. */
  readonly check: { readonly check: CheckReport; readonly before: CheckState };
  /** This node joined or left a group. */
  readonly group: { readonly change: GroupChange };
  /** A rule file's status changed, or a rule was remediated. */
  readonly compliance: { readonly rules: ComplianceReport; readonly before: ComplianceState };
  /** A cluster member changed, as seen by this agent. */
  readonly node: { readonly change: MemberChange };
}

export type HandlerEventKind = keyof HandlerEvents;

export type HandlerEvent<Kind extends HandlerEventKind = HandlerEventKind> = {
  readonly [Each in Kind]: { readonly on: Each } & HandlerEvents[Each];
}[Kind];

export interface HandlerContext {
  readonly parameters: CollectorParameters;
  readonly node: { readonly id: string; readonly name: string; readonly groups: readonly string[] };
  readonly wallMs: number;
  /** Aborts when the handler times out. Pass it to asynchronous operations. */
  readonly signal: AbortSignal;
  /** The agent's environment. */
  readonly variables: Readonly<Record<string, string | undefined>>;
  /**
   * Renders a file from the pack's `templates/`, at the highest level that has it. See `eventData`
   * for its variables.
   * @throws {Error} if the template is missing or invalid
   */
  write(template: string): string;
}

/** A pack's event handler, defined in `handlers/<name>.ts`. */
export interface Handler<Kind extends HandlerEventKind = HandlerEventKind> {
  /** The file's name, in snake_case. */
  readonly name: string;
  /** One sentence: what it does, and when. */
  readonly summary: string;
  readonly on: readonly Kind[];
  /** Default: 30,000. */
  readonly timeoutMs?: number;
  /** Filters events; all match by default. Called synchronously, so it must be fast. */
  if?(happening: HandlerEvent<Kind>, context: Omit<HandlerContext, 'signal'>): boolean;
  /**
   * Handles events one at a time, in order.
   * @returns a short description of the action
   * @throws an error with a user-readable message; the event is not retried
   */
  handle(happening: HandlerEvent<Kind>, context: HandlerContext): Promise<string>;
}

/** Type-checks a handler against the events that it subscribes to. */
export function defineHandler<const Kind extends HandlerEventKind>(
  handler: Handler<Kind>,
): Handler<Kind> {
  return handler;
}
