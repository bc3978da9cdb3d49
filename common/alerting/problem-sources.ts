import type { AlertSubject, Condition } from './alert';

/** What the engine and the dashboard know about the problems of one source. */
interface SourceTraits {
  /** Starts the check name by which routes and silences match them. */
  readonly prefix: string;
  /** What a message calls the subject. @param name the check name without its prefix */
  readonly label?: (name: string) => string;
  /** Their page in the dashboard. */
  readonly page?: (name: string) => string;
  /** They may concern any node, although no node has such a check. */
  readonly mayNameNode?: boolean;
  /** They concern one node, and join its faults and are inhibited as its checks are. */
  readonly isLikeCheck?: boolean;
  /** Their end is not a measured OK. Completes "… is". */
  readonly endedState?: string;
  /** They are notified once, however long they last. */
  readonly hasNoReminders?: boolean;
}

/** A Prometheus alert also ends when its series disappear. */
const PROMETHEUS = {
  label: (name: string) => name,
  mayNameNode: true,
  endedState: 'no longer firing',
};

/** The sources whose problems are stored with the kind `external`. */
const EXTERNAL_SOURCES = {
  monitor: { prefix: 'monitors.', page: (name) => `/monitors/${encodeURIComponent(name)}` },
  reachability: {
    prefix: 'reachability.',
    label: (name) => `the reachability of ${name}`,
    page: (name) => `/cluster/services/${encodeURIComponent(name)}`,
    mayNameNode: true,
    isLikeCheck: true,
  },
  'metric-rule': { prefix: 'rules.', ...PROMETHEUS },
  alertmanager: { prefix: 'alertmanager.', ...PROMETHEUS },
  channel: {
    prefix: 'channels.',
    label: (name) => `channel ${name}`,
    page: () => '/alerts/channels',
  },
  backup: {
    prefix: 'server.backup',
    label: () => 'the server backup',
    page: () => '/settings/backups',
  },
  'sample-store': {
    prefix: 'server.sample-',
    label: () => 'the metrics store',
    page: () => '/settings/health',
  },
  'server-outage': { prefix: 'server.reachable', label: () => 'the OpsBro server' },
  'server-failure': {
    prefix: 'server.alerting',
    label: () => 'the OpsBro server',
    page: () => '/settings/health',
    hasNoReminders: true,
  },
  quarantine: { prefix: 'server.quarantine', label: () => 'the node identity', mayNameNode: true },
  setup: {
    prefix: 'server.setup-',
    label: (name) => `the set-up of ${name}`,
    hasNoReminders: true,
  },
  rollback: {
    prefix: 'packs.rollback',
    label: () => 'the pack rollback',
    page: () => '/deployments',
  },
  deployment: { prefix: 'packs.deployment', label: () => 'the pack deployment', mayNameNode: true },
  'patch-run': {
    prefix: 'patch.run-',
    label: (id) => `patch run ${id}`,
    page: (id) => `/updates/${encodeURIComponent(id)}`,
    endedState: 'no longer stopped',
  },
  'patch-schedule': {
    prefix: 'patch.schedule-',
    label: (id) => `patch schedule ${id}`,
    page: (id) => `/updates/${encodeURIComponent(id)}`,
    hasNoReminders: true,
  },
} satisfies Record<string, SourceTraits>;

export type ExternalSource = keyof typeof EXTERNAL_SOURCES;
export type SourceName = 'node' | 'device' | 'check' | ExternalSource;

const TRAITS: Readonly<Partial<Record<SourceName, SourceTraits>>> = EXTERNAL_SOURCES;
const NAMES = Object.keys(EXTERNAL_SOURCES) as ExternalSource[];

type Stored = Pick<Condition, 'kind' | 'check' | 'causes'>;

/** Derives the source from the fields that every release has stored. */
export function sourceOf({ kind, check, causes }: Stored): SourceName {
  if (kind === 'check') return 'check';
  if (kind === 'node') return causes?.[0]?.startsWith(deviceCause('')) ? 'device' : 'node';
  return sourceOfCheck(check ?? '') ?? 'alertmanager';
}

/** Whether it is a node's check, or is grouped and inhibited like one. */
export function isLikeCheck(condition: Stored): boolean {
  if (condition.kind !== 'external') return condition.kind === 'check';
  return traitsOf(sourceOf(condition)).isLikeCheck === true;
}

/** The source that a check name in a route, silence or address refers to, if any. */
function sourceOfCheck(check: string): ExternalSource | undefined {
  return NAMES.find((name) => check.startsWith(EXTERNAL_SOURCES[name].prefix));
}

/** The sources that a check name or a `pack.*` pattern refers to. */
export function sourcesMatching(check: string): readonly ExternalSource[] {
  if (!check.endsWith('.*')) return NAMES.filter((name) => name === sourceOfCheck(check));
  return NAMES.filter((name) => EXTERNAL_SOURCES[name].prefix.startsWith(check.slice(0, -1)));
}

/** Whether a name or pattern refers to problems without a node. A custom pack may use it too. */
export function isNodeless(check: string): boolean {
  return sourcesMatching(check).some((source) => !traitsOf(source).mayNameNode);
}

export function traitsOf(source: SourceName): Omit<SourceTraits, 'prefix'> {
  return TRAITS[source] ?? {};
}

/** The check name by which routes and silences match a problem. */
export function checkOf(source: ExternalSource, name: string | number = ''): string {
  return EXTERNAL_SOURCES[source].prefix + name;
}

/** The inverse of `checkOf`. */
export function nameInCheck(source: ExternalSource, check: string | null): string {
  return (check ?? '').slice(EXTERNAL_SOURCES[source].prefix.length);
}

/** Converts free text to a name for `checkOf`. */
export function checkWord(text: string): string {
  const word = text.trim().replace(/[^\w.-]+/g, '-');
  return word.slice(0, 100) || 'unnamed';
}

/** The dashboard page of the problems with this check name, if a source has one. */
export function pageOfCheck(check: string): string | undefined {
  const source = sourceOfCheck(check);
  return source && traitsOf(source).page?.(nameInCheck(source, check));
}

/** What a message calls the subject of a check name that belongs to a source. */
export function labelOfCheck(check: string): string {
  const source = sourceOfCheck(check);
  return (source && traitsOf(source).label?.(nameInCheck(source, check))) ?? check;
}

/** A device's problem is often one of credentials or polling, so it joins no other alert. */
export function deviceCause(nodeId: string): string {
  return `device:${nodeId}`;
}

/**
 * A steady subject without a node.
 * @param id unique among all sources, and stored
 */
export function externalSubject(
  id: string,
  check: string,
): AlertSubject & { readonly isFlapping: boolean } {
  const key = `external:${id}`;
  return {
    key,
    kind: 'external',
    nodeId: null,
    nodeName: '',
    zone: '',
    groups: [],
    check,
    isFlapping: false,
  };
}
