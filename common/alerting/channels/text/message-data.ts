import type { Json } from '@/common/base/json';
import { clipped } from '@/common/base/text';
import { fromJson } from '@/common/expression/json';
import type { Value } from '@/common/expression/values';
import { subjectName } from '../../alert';
import type { AlertMessage, MessageChange, MessageIncident } from '../../alert-message';
import { cleanText } from './marked-text';
import { ownerLines } from './owner-lines';

const NODE_WORDS = {
  ok: 'up',
  unknown: 'unknown',
  warning: 'not reporting',
  critical: 'down',
} as const;
const MONITOR_WORDS = { ...NODE_WORDS, warning: 'warning' } as const;

/** Template variables for a message. Times are Unix seconds, like `now()`. */
export function messageData(message: AlertMessage): ReadonlyMap<string, Value> {
  const { source, fleet } = message;
  const data: Record<string, Json> = {
    id: message.id,
    kind: message.kind,
    severity: message.severity,
    created: seconds(message.createdMs),
    source: { name: cleanText(source.name), url: source.url },
    incidents: message.incidents.map(incidentData),
    left_out: message.leftOut,
    others: othersData(message),
    fleet: { nodes: fleet.nodes, nodes_down: fleet.nodesDown },
    notes: message.notes.map(cleanText),
  };
  return new Map(Object.entries(data).map(([name, value]) => [name, fromJson(value)]));
}

const OTHER_TITLES_MAX = 2;
const OTHER_TITLE_LENGTH_MAX = 60;
/** Leaves room for the counts in a subject. */
const TITLES_LENGTH_MAX = 140;

/** Counts the incidents after the first, which gives the subject. */
function othersData({ incidents }: AlertMessage): Json {
  const others = incidents.slice(1);
  const resolved = others.filter(({ severity }) => severity === 'ok').length;
  const closed = others.filter((one) => one.severity !== 'ok' && one.closedMs !== null).length;
  const titles = others
    .filter(({ severity, closedMs }) => severity === 'critical' && closedMs === null)
    .slice(0, OTHER_TITLES_MAX)
    .map(({ title }) => clipped(cleanText(title), OTHER_TITLE_LENGTH_MAX));
  const length = incidents[0]?.title.length ?? 0;
  const fitting = titles.filter(
    (_, at) => length + titles.slice(0, at + 1).join('; ').length <= TITLES_LENGTH_MAX,
  );
  return { firing: others.length - resolved - closed, resolved, closed, critical_titles: fitting };
}

/** The words with which the engine begins a title. Any other title begins with a name. */
const OWN_WORDS =
  /^(?:a test|all relays in|the (?:OpsBro|server|metrics|pack)|patch (?:run|schedule)|channel|no problems)\b/;

function headingOf({ title, changes }: MessageIncident): string {
  const isName = changes.some(({ monitor, nodeName }) =>
    [monitor?.title, nodeName].some((name) => name && title.startsWith(name)),
  );
  return !isName && OWN_WORDS.test(title) ? title.charAt(0).toUpperCase() + title.slice(1) : title;
}

function incidentData(incident: MessageIncident): Json {
  return {
    id: incident.id,
    title: cleanText(incident.title),
    heading: cleanText(headingOf(incident)),
    severity: incident.severity,
    opened: seconds(incident.openedMs),
    closed: incident.closedMs === null ? null : seconds(incident.closedMs),
    url: incident.url,
    changes: incident.changes.map(changeData),
    left_out: incident.leftOut,
    open: incident.open,
    subjects: incident.subjects,
    acked_by: cleanText(incident.ackedBy),
    unreachable: cleanText(unreachableText(incident)),
    related: incident.related.map(cleanText),
    owners: ownerLines(incident),
  };
}

/** `db-1, web-1 and 5 more`; empty if the incident cuts nothing off. */
export function unreachableText({ unreachable }: MessageIncident): string {
  const { names = [], count = 0 } = unreachable ?? {};
  return `${names.join(', ')}${count > names.length ? ` and ${count - names.length} more` : ''}`;
}

function changeData(change: MessageChange): Json {
  const nodeWords = change.isAgentStopped
    ? { ...NODE_WORDS, critical: 'agent stopped' }
    : NODE_WORDS;
  const { monitor } = change;
  const words = (severity: MessageChange['to']): string => {
    if (monitor !== undefined) return MONITOR_WORDS[severity];
    return change.kind === 'node' ? nodeWords[severity] : severity;
  };
  const names =
    monitor === undefined
      ? [
          change.nodeName,
          change.kind === 'external' ? subjectName(change) : change.check,
          change.item,
        ]
      : [monitor.title, monitor.target && `(${monitor.target})`];
  const [from, to] = [words(change.from), change.isGone ? 'closed' : words(change.to)];
  // A monitor's first problem may also be its first result.
  const isPlain = from === to || (monitor !== undefined && change.from === 'ok');
  return {
    kind: change.kind,
    node: cleanText(change.nodeName),
    owner: cleanText(change.nodeOwner ?? ''),
    note: cleanText(change.nodeNote ?? ''),
    zone: cleanText(change.zone),
    groups: change.groups.map(cleanText),
    check: change.check,
    item: change.item === undefined ? null : cleanText(change.item),
    name: cleanText(names.filter(Boolean).join(' ')),
    from,
    to,
    transition: isPlain ? to : `${from} → ${to}`,
    since: seconds(change.sinceMs),
    text: cleanText(change.text).trim(),
    flapping: change.isFlapping,
    url: change.url,
  };
}

function seconds(atMs: number): number {
  return Math.floor(atMs / 1_000);
}

/** Levels of detail, from the full message to the shortest. */
export const SIZES = [
  { incidents: 20, changes: 40, characters: 1_000 },
  { incidents: 20, changes: 10, characters: 300 },
  { incidents: 10, changes: 5, characters: 200 },
  { incidents: 5, changes: 3, characters: 120 },
  { incidents: 3, changes: 1, characters: 60 },
  { incidents: 1, changes: 1, characters: 0 },
] as const;

/** Truncates a message's lists and counts the omitted items. */
export function shortened(message: AlertMessage, size: (typeof SIZES)[number]): AlertMessage {
  return {
    ...message,
    leftOut: message.leftOut + Math.max(0, message.incidents.length - size.incidents),
    incidents: message.incidents.slice(0, size.incidents).map((incident) => ({
      ...incident,
      title: clipped(incident.title, 200),
      related: incident.related.slice(0, 3).map((each) => clipped(each, 200)),
      ...(incident.unreachable && {
        unreachable: {
          ...incident.unreachable,
          names: incident.unreachable.names.slice(0, size.changes).map((one) => clipped(one, 100)),
        },
      }),
      leftOut: incident.leftOut + Math.max(0, incident.changes.length - size.changes),
      changes: incident.changes.slice(0, size.changes).map((change) => ({
        ...change,
        nodeName: clipped(change.nodeName, 100),
        text: clipped(change.text, size.characters),
        ...(change.nodeNote && { nodeNote: clipped(change.nodeNote, size.characters) }),
      })),
    })),
  };
}
