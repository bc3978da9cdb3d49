/** The one order of states, worst first, with their shape and label. Check states are a subset. */
export const HEALTH_STATES = {
  quarantined: { kind: 'critical', word: 'Quarantined' },
  down: { kind: 'critical', word: 'Down' },
  critical: { kind: 'critical', word: 'Critical' },
  'no-data': { kind: 'stale', word: 'No data' },
  unreporting: { kind: 'warning', word: 'Up, not reporting' },
  warning: { kind: 'warning', word: 'Warning' },
  unknown: { kind: 'unknown', word: 'Unknown' },
  stale: { kind: 'stale', word: 'Stale' },
  'collector-failing': { kind: 'warning', word: 'Collector failing' },
  'clock-skew': { kind: 'warning', word: 'Clock skew' },
  'needs-setup': { kind: 'unknown', word: 'Needs set-up' },
  waiting: { kind: 'pending', word: 'Awaiting approval' },
  // The rest are not problems.
  pending: { kind: 'pending', word: 'Pending' },
  ok: { kind: 'ok', word: 'OK' },
  healthy: { kind: 'ok', word: 'Healthy' },
  left: { kind: 'revoked', word: 'Left' },
  revoked: { kind: 'revoked', word: 'Revoked' },
} as const;
export type HealthState = keyof typeof HEALTH_STATES;

/** Why a problem does not need attention. `inhibited`: another problem explains it. */
export const HANDLING_WORDS = {
  acknowledged: 'Acknowledged',
  silenced: 'Silenced',
  maintenance: 'In maintenance',
  unreachable: 'Unreachable',
  inhibited: 'Inhibited',
} as const;
export type Handling = keyof typeof HANDLING_WORDS;
export const HANDLINGS = Object.keys(HANDLING_WORDS) as Handling[];

export interface Health {
  readonly state: HealthState;
  /** Null if there is no problem, or if it needs attention. */
  readonly handling: Handling | null;
}

const STATES = Object.keys(HEALTH_STATES) as HealthState[];
const PROBLEMS = STATES.slice(0, STATES.indexOf('pending'));

/** Problems that need attention, then handled ones, then the rest. The index is the sort rank. */
export const HEALTH_ORDER: readonly Health[] = [
  ...PROBLEMS.map((state) => ({ state, handling: null })),
  ...PROBLEMS.flatMap((state) => HANDLINGS.map((handling) => ({ state, handling }))),
  ...STATES.slice(PROBLEMS.length).map((state) => ({ state, handling: null })),
];

export function healthRank({ state, handling }: Health): number {
  return HEALTH_ORDER.findIndex((one) => one.state === state && one.handling === handling);
}

export function healthOfRank(rank: number | undefined): Health {
  return HEALTH_ORDER[rank ?? -1] ?? { state: 'unknown', handling: null };
}

export function byHealth(one: Health, other: Health): number {
  return healthRank(one) - healthRank(other);
}

export function needsAttention({ state, handling }: Health): boolean {
  return handling === null && PROBLEMS.includes(state);
}

/** What a label or filter shows: the handling, or else the state. */
export const HEALTH_LABELS = [...STATES, ...HANDLINGS];
export type HealthLabel = HealthState | Handling;

export function labelOf({ state, handling }: Health): HealthLabel {
  return handling ?? state;
}

/** A handled problem keeps its shape, but is grey and named after its handling. */
export function lookOf({ state, handling }: Health) {
  const { kind, word } = HEALTH_STATES[state];
  return { kind, word: handling ? HANDLING_WORDS[handling] : word, isMuted: handling !== null };
}

/** For terminals: `critical (silenced)`. The state of what is unreachable is not known. */
export function withHandling(state: string, handling: Handling | null | undefined): string {
  if (handling === 'unreachable') return handling;
  return handling ? `${state} (${HANDLING_WORDS[handling].toLowerCase()})` : state;
}
