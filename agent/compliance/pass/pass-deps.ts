import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import type { Clock } from '@/common/base/clock';
import type { ChangeBudget } from '../change-budget';
import type { Enforcer } from '../enforcer';
import type { FollowUps } from '../follow-ups';
import type { WaiverOf } from '../loaded-rules';
import type { MachineView } from '../machine-view';
import type { PauseSwitch } from '../pause-switch';
import type { PendingCommands } from '../pending-commands';
import type { RemediationSlot } from '../remediation-slot';
import type { RuleKind } from './file-order';
import type { StepStates } from './step-states';

/** What rules and generators store separately, because their IDs can be equal. */
export interface KindState {
  readonly owed: PendingCommands;
  readonly followUps: FollowUps;
  readonly waiverOf: WaiverOf;
}

export interface PassDeps {
  readonly clock: Clock;
  readonly evaluator: Pick<Evaluator, 'surroundings'>;
  readonly machine: MachineView;
  /** The file system root. */
  readonly root: string;
  readonly enforcer: Pick<
    Enforcer,
    'make' | 'refusal' | 'ran' | 'restore' | 'unrestored' | 'absorb' | 'startAgain'
  >;
  readonly budget: ChangeBudget;
  readonly pause: Pick<PauseSwitch, 'reason' | 'isExempt'>;
  readonly turn: Pick<RemediationSlot, 'waitMs' | 'staggerMs' | 'take'>;
  readonly states: StepStates;
  readonly kinds: Readonly<Record<RuleKind, KindState>>;
  /** Whether the agent is stopping. */
  readonly isStopped: () => boolean;
  /** Disables enforcement, regardless of each file's mode. */
  readonly auditOnly?: boolean;
}
