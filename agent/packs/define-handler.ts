import type { CollectorParameters } from '@/agent/collectors/define-collector';
import type { CheckState } from '@/common/base/check-state';
import type { ComplianceReport, ComplianceState } from '@/common/compliance/compliance';
import type { MemberChange } from '@/common/fleet/member';
import type { CheckReport } from '@/common/monitoring/check-report';
import type { GroupChange } from '@/common/monitoring/detection';

/** Handler events and their payloads. */
export interface HandlerEvents {
  /** A check of this node has run. When it has ceased to flap, `before` is how it was before that. */
  readonly check: { readonly check: CheckReport; readonly before: CheckState };
  /** This node came into a group or left it. */
  readonly group: { readonly change: GroupChange };
  /** A rule file's status changed, or a rule was remediated. */
  readonly compliance: { readonly rules: ComplianceReport; readonly before: ComplianceState };
  /** Something happened to a member of the cluster, as this agent sees it. */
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
  /** Ends when the time for it is over; for whatever waits. */
  readonly signal: AbortSignal;
  /** The agent's environment. */
  readonly variables: Readonly<Record<string, string | undefined>>;
  /**
   * Writes a template of the pack, a file below its `templates/`, of the strongest level that has it.
   * What it knows of the happening is in `happeningData`.
   * @throws {Error} when there is no such file, or something in it is wrong
   */
  write(template: string): string;
}

/** What a pack does when something happens: a file `handlers/<name>.ts` of it. */
export interface Handler<Kind extends HandlerEventKind = HandlerEventKind> {
  /** As the file is called, snake_case. */
  readonly name: string;
  /** One sentence: what it does, and when. */
  readonly summary: string;
  readonly on: readonly Kind[];
  /** How long it may take; 30,000 unless given. */
  readonly timeoutMs?: number;
  /** Whether it concerns this handler; of all unless given. Asked at once, so it must be quick. */
  if?(happening: HandlerEvent<Kind>, context: Omit<HandlerContext, 'signal'>): boolean;
  /**
   * Does it. One after another, in the order in which things happened.
   * @returns what was done, in a few words
   * @throws what went wrong, in a sentence for people; it is not tried again
   */
  handle(happening: HandlerEvent<Kind>, context: HandlerContext): Promise<string>;
}

/** Type-checks a handler against the events that it subscribes to. */
export function defineHandler<const Kind extends HandlerEventKind>(
  handler: Handler<Kind>,
): Handler<Kind> {
  return handler;
}
