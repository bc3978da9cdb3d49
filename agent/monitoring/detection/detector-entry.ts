import type { RootScope } from '@/common/expression/scope';
import type { DetectorDescriptor, DetectorState } from '@/common/monitoring/detection';
import { isNever } from '../expression/inputs';
import type { CompiledDetector } from './compiled-detector';
import type { Detected } from './evaluate-detector';
import type { GroupOrigin } from './group-memberships';

/** A detector result that may be inconclusive, because data is pending or the condition failed. */
export interface Finding extends Detected {
  /** This run's groups may be incomplete. */
  readonly isUnsettled: boolean;
  /** A collector that it reads has not run yet. */
  readonly isEarly: boolean;
}

/** The state that `DetectorEntry` keeps across reloads of its file. */
type Status = Pick<DetectorEntry, 'state' | 'reason' | 'sinceMs'>;

const REASON_LENGTH = 1_024;

/** A detector's definition and status. */
export class DetectorEntry {
  readonly detector: CompiledDetector;
  readonly parameters: RootScope;
  readonly giver: GroupOrigin;
  state: DetectorState = 'pending';
  reason = '';
  sinceMs: number;
  /** Whether its last run was conclusive, and its inputs have not changed since. */
  isCurrent = isNever;

  constructor(
    detector: CompiledDetector,
    parameters: RootScope,
    at: { readonly nowMs: number; readonly wallMs: number },
  ) {
    this.detector = detector;
    this.parameters = parameters;
    this.giver = { source: detector.definition.source, detector: detector.id };
    this.sinceMs = at.wallMs;
  }

  /** Restores the status from before a reload. */
  resume({ state, reason, sinceMs }: Status): void {
    Object.assign(this, { state, reason, sinceMs });
  }

  /**
   * @param held its previous groups
   * @returns its current groups
   */
  take(
    finding: Finding,
    held: readonly string[],
    at: { readonly nowMs: number; readonly wallMs: number },
  ): readonly string[] {
    const state = finding.isEarly && finding.state !== 'error' ? 'pending' : finding.state;
    if (state !== this.state) this.sinceMs = at.wallMs;
    this.state = state;
    this.reason = finding.reason.slice(0, REASON_LENGTH);
    // A failure must not remove groups, and with them checks and their alerts.
    return finding.isUnsettled ? [...new Set([...held, ...finding.gives])] : finding.gives;
  }

  /** @param gives its recorded group memberships */
  descriptor(gives: readonly string[]): DetectorDescriptor {
    const { id, file, definition } = this.detector;
    return {
      id,
      pack: file.pack,
      level: file.level,
      path: file.path,
      summary: definition.summary,
      source: definition.source,
      condition: definition.condition,
      groups: [...definition.groups],
      intervalMs: definition.intervalMs,
      state: this.state,
      reason: this.reason,
      gives: gives.slice(0, 64),
      sinceMs: this.sinceMs,
    };
  }
}
