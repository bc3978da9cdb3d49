import { grouped } from '@/common/base/grouped';
import { stateLabel } from '@/common/compliance/compliance';
import type { FleetPreview, PackPreview, PreviewedDetector, PreviewedRule } from './pack-preview';

/** What a draft does to one definition on a node. */
export interface Outcome {
  readonly tone: 'ok' | 'warning' | 'critical' | 'unknown' | 'pending';
  readonly summary: string;
  readonly detail: string;
  /** The detail contains measurements, so it does not separate nodes. */
  readonly isMeasured?: boolean;
  readonly changes: PreviewedRule['changes'];
  readonly allowCommand?: PreviewedRule['allowCommand'];
}

/** A definition with its distinct outcomes, the most common first. */
export interface PreviewFinding {
  readonly subject: string;
  readonly outcomes: readonly (Outcome & { readonly nodes: readonly string[] })[];
}

type Tone = Outcome['tone'];

const RULE_TONES: Readonly<Partial<Record<PreviewedRule['after'], Tone>>> = {
  error: 'critical',
  drifted: 'critical',
  unknown: 'unknown',
  compliant: 'ok',
};

const DETECTOR_RESULTS: Readonly<Record<PreviewedDetector['result'], readonly [Tone, string]>> = {
  matched: ['ok', 'matches'],
  'not-matched': ['pending', 'does not match'],
  error: ['critical', 'error'],
  unknown: ['unknown', 'known only after deployment'],
  absent: ['pending', 'removed'],
};

/** Groups nodes by definition and outcome, so that one difference does not split all groups. */
export function previewFindings({ answers }: Pick<FleetPreview, 'answers'>): PreviewFinding[] {
  const rows = answers.flatMap(({ nodes, preview }) =>
    outcomesOf(preview).map(([subject, result]) => ({
      subject,
      result,
      names: nodes.map(({ name }) => name),
    })),
  );
  return [...grouped(rows, ({ subject }) => subject)].map(([subject, own]) => ({
    subject,
    outcomes: [...grouped(own, ({ result }) => keyOf(result)).values()]
      .flatMap(combined)
      .sort((a, b) => b.nodes.length - a.nodes.length),
  }));
}

function keyOf(result: Outcome): string {
  return JSON.stringify(result.isMeasured ? { ...result, detail: '' } : result);
}

function combined(
  rows: readonly { readonly result: Outcome; readonly names: readonly string[] }[],
): PreviewFinding['outcomes'] {
  const [first] = rows;
  if (first === undefined) return [];
  const { result, names } = first;
  const isShared = rows.every((row) => row.result.detail === result.detail);
  const detail = isShared ? result.detail : `${result.detail} (on ${names[0]})`;
  return [{ ...result, detail, nodes: rows.flatMap((row) => row.names).sort() }];
}

function outcomesOf(preview: PackPreview): (readonly [subject: string, Outcome])[] {
  const { faults, detectors = [], checks, rules, unknown } = preview;
  return [
    ...faults.map((fault) => ['Would be rejected', outcome('critical', fault)] as const),
    ...detectors.map((each) => [`Detector ${each.detector}`, detectorOutcome(each)] as const),
    ...checks.map(({ check, before, after, output }) => {
      const tone = after === 'absent' ? 'pending' : after;
      const result = outcome(tone, transition(before, after), output);
      return [`Check ${check}`, { ...result, isMeasured: true }] as const;
    }),
    ...rules.map((each) => [ruleSubject(each), ruleOutcome(each)] as const),
    ...unknown.map((what) => ['Not previewed', outcome('unknown', what)] as const),
  ];
}

function outcome(tone: Tone, summary: string, detail = ''): Outcome {
  return { tone, summary, detail, changes: [] };
}

export function detectorOutcome({
  result,
  groups,
  formerGroups,
  reason,
}: PreviewedDetector): Outcome {
  const [tone, text] = DETECTOR_RESULTS[result];
  const parts = [
    text,
    ...(groups.length > 0 ? [`assigns ${groups.join(', ')}`] : []),
    ...(formerGroups.length > 0 ? [`no longer assigns ${formerGroups.join(', ')}`] : []),
  ];
  return outcome(tone, parts.join('; '), reason);
}

function ruleSubject({ rules, rule, title = rule, isGenerator }: PreviewedRule): string {
  return isGenerator ? `Generator ${rules}` : `Rule “${title}” in ${rules}`;
}

function ruleOutcome(rule: PreviewedRule): Outcome {
  const { before, after, reason, changes, isGenerator, allowCommand } = rule;
  const label = (state: PreviewedRule['after']): string => {
    if (state === 'not-eligible') return 'not applicable';
    return isGenerator && state === 'drifted' ? 'file differs' : stateLabel(state);
  };
  const tone = isGenerator && after === 'drifted' ? 'warning' : (RULE_TONES[after] ?? 'pending');
  return {
    ...outcome(tone, transition(label(before), label(after)), reason),
    changes,
    allowCommand,
  };
}

function transition(before: string, after: string): string {
  if (after === 'absent') return `no longer runs (was ${before})`;
  if (before === 'absent') return `${after} (new)`;
  return before === after ? after : `${before} → ${after}`;
}
