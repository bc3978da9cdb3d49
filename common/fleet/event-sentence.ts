import type { TimelineKind } from './timeline';

/** The parts of a stored event from which its sentence is made. */
export interface EventWords {
  readonly kind: TimelineKind;
  readonly nodeName: string | null;
  /** Continues the node's name. Agents and earlier releases write nothing else. */
  readonly text: string;
  /** What happened, without the node: `Locked the account leaver`. Empty if `text` suffices. */
  readonly summary: string;
  /** The output or the reason that follows the summary. */
  readonly detail: string;
}

type Form = (text: string, node: string | null) => string;

/** `web-1 left the cluster`. Without a node, the text starts with a user or a member. */
const named: Form = (text, node) => (node === null ? text : `${node} ${text}`);

/** `Ran the handler restart on web-1: done`. */
const located: Form = (text, node) => {
  const [, head = '', rest = ''] = /^(.*?)(: .*)?$/s.exec(text) ?? [];
  return `${head.charAt(0).toUpperCase()}${head.slice(1)}${onNode(node)}${rest}`;
};

/** The title of an alert names its nodes. */
const alert: Form = (text) => located(text.replace(/^(alert \d+) began/, '$1 opened'), null);

const COLLECTOR_CHANGES: Readonly<Record<string, string>> = {
  ok: 'started collecting',
  error: 'failed',
  'not-eligible': 'no longer applies',
  pending: 'is waiting for its first run',
  'missing-configuration': 'needs set-up',
};

const FORMS: Readonly<Record<TimelineKind, Form>> = {
  'agent-started': (text, node) =>
    text.startsWith('agent ')
      ? located(text, null).replace(' started', () => ` started${onNode(node)}`)
      : named(text, node),
  'agent-stopped': (text, node) => located(`the ${text}`, node),
  'host-rebooted': named,
  'collector-state': (text, node) =>
    located(text.replace(/^collector (\S+) went from (\S+) to ([\w-]+)/, collectorChange), node),
  'desired-state-applied': (_, node) => named('applied its settings from the server', node),
  'samples-lost': named,
  'clock-jumped': (text, node) => located(text.replace(/^wall clock/, 'the clock'), node),
  execution: located,
  'check-state': located,
  'rule-state': located,
  'rule-fixed': located,
  'fleet-paused': located,
  'fleet-resumed': located,
  'generator-state': located,
  'generator-wrote': located,
  'package-changed': located,
  'file-changed': located,
  'incident-opened': alert,
  'incident-closed': alert,
  'incident-taken': alert,
  'silence-started': (text, node) => located(text.replace(/^began/, 'started'), node),
  'silence-ended': located,
  'group-added': named,
  'group-removed': named,
  'member-joined': (text, node) => named(text.replace(', zone ', ' in zone '), node),
  'member-died': (text, node) => named(text, node).replace(' died: ', ' failed in the cluster: '),
  'member-returned': named,
  'member-left': named,
  'member-twice': named,
  'member-changed': named,
  'node-enrolled': (text, node) => named(text.replace(', from ', ' from '), node),
  'node-pending': (text, node) => named(text.replace(', from ', ' from '), node),
  'node-approved': named,
  'node-refused': named,
  'node-quarantined': named,
  'node-settled': named,
  'node-revoked': named,
  'node-removed': located,
  'node-key-rotated': named,
  'server-key-rotated': located,
  'node-returned': named,
  'node-silent': named,
  'node-edited': (text, node) =>
    /^(?:was|has) /.test(text) ? named(text, node) : `Edited ${node ?? 'a node'}: ${text}`,
  'node-clock': (text, node) => text.replace(/^clock/, () => `The clock${onNode(node)}`),
  'configuration-pushed': configurationChange,
  'user-created': named,
  'user-signed-in': named,
  'user-edited': named,
  'token-created': named,
  'token-revoked': named,
  'server-started': (text) => located(text.replace(/^the server/, 'server'), null),
  'server-restored': located,
};

/** An event as a full sentence that names its node. */
export function eventSentence({ kind, nodeName, text, summary, detail }: EventWords): string {
  // The database may hold kinds that this version does not write.
  const form = Object.hasOwn(FORMS, kind) ? FORMS[kind] : named;
  const sentence =
    summary === ''
      ? form(text, nodeName)
      : `${summary}${onNode(nodeName)}${detail === '' ? '' : `: ${detail}`}`;
  return /[.!?…]$/.test(sentence) ? sentence : `${sentence}.`;
}

function onNode(node: string | null): string {
  return node === null ? '' : ` on ${node}`;
}

function collectorChange(_: string, collector: string, from: string, to: string): string {
  const change = from === 'error' && to === 'ok' ? 'recovered' : COLLECTOR_CHANGES[to];
  return `the collector ${collector} ${change ?? 'stopped collecting'}`;
}

/** A write to the key-value store through a node, or a deployment of an earlier release. */
function configurationChange(text: string, node: string | null): string {
  if (node !== null) return located(text.replace(/ of its zone$/, ''), node);
  const [, reason, revision] = /^(.*) \((revision \d+(?: of \S+)?)\)$/s.exec(text) ?? [];
  if (revision !== undefined) return `Saved ${revision}: ${reason}`;
  const shorter = text
    .replace(' of the packs for global', '')
    .replace(/advanced to (wave \d+ of \d+): \d+ of its nodes/, 'reached $1');
  return located(shorter, null);
}
