import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import type { Clock } from '@/common/base/clock';
import type { Enforcer } from '../applying/enforcer';
import type { FollowUps } from '../applying/follow-ups';
import type { PendingCommands } from '../applying/pending-commands';
import type { ReloadChecks } from '../applying/reload-checks';
import type { StoredSteps } from '../applying/stored-steps';
import type { ZoneRuns } from '../applying/zone-runs';
import type { LoadedRules, WaiverOf } from '../definitions/loaded-rules';
import type { CommandProbes } from '../inspection/command-probes';
import type { MachineView } from '../inspection/machine-view';
import type { ChangeBudget } from '../safeguards/change-budget';
import type { InterruptionGuard } from '../safeguards/interruption';
import type { PauseSwitch } from '../safeguards/pause-switch';
import type { RemediationSlot } from '../safeguards/remediation-slot';
import type { RuleKind } from './file-order';
import type { PreviewRestriction } from './preview-restriction';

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
  readonly reloadChecks: ReloadChecks;
  readonly probes: CommandProbes;
  /** Set in the preview of a draft: the identities of the probes that this host already has. */
  readonly deployedProbes?: ReadonlySet<string>;
  /** Set in a preview for a caller who may not learn anything about private files. */
  readonly restriction?: PreviewRestriction | undefined;
  readonly zoneRuns: ZoneRuns;
  /** The file system root. */
  readonly root: string;
  readonly enforcer: Pick<
    Enforcer,
    'make' | 'refusal' | 'ran' | 'restore' | 'unrestored' | 'absorb' | 'startAgain' | 'keepLoopsOf'
  >;
  readonly budget: ChangeBudget;
  readonly pause: Pick<PauseSwitch, 'reason' | 'isExempt'>;
  readonly turn: Pick<RemediationSlot, 'waitMs' | 'staggerMs' | 'take' | 'isInWave'>;
  /** Without it, no host is drained and no service counts as failing. */
  readonly drain?: InterruptionGuard | undefined;
  readonly states: StoredSteps;
  readonly kinds: Readonly<Record<RuleKind, KindState>>;
  /** Whether the agent is stopping. */
  readonly isStopped: () => boolean;
  /** Whether a step's file was edited or removed since its pass began, or is being rolled back. */
  readonly isSuperseded: (step: { file: LoadedRules; isChanged: boolean }) => boolean;
  /** Disables enforcement, regardless of each file's mode. */
  readonly auditOnly?: boolean;
}
