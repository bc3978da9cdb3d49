import type { Json } from '@/common/base/json';
import { clipped } from '@/common/base/text';
import type { AlertMessage, MessageIncident } from '../../alert-message';
import type { ChannelKind } from '../channel-kind';
import { type Delivery, postJson } from '../channel-request';
import { parameterOf } from '../channel-url';
import { cleanText } from '../text/marked-text';
import { unreachableText } from '../text/message-data';
import { ownerLines } from '../text/owner-lines';

const HOST = 'events.pagerduty.com';

export const pagerduty: ChannelKind = {
  name: 'pagerduty',
  label: 'PagerDuty',
  help: 'Triggers and resolves incidents on a PagerDuty service.',
  schemes: ['pagerduty'],
  receivesAllIncidents: true,
  receivesAcknowledgements: true,
  texts: [],
  fields: [
    {
      name: 'key',
      label: 'Integration key',
      help: 'From the service’s “Integrations” → “Events API V2”.',
      example: 'eb24…c889',
      isSecret: true,
      form: /^\w{32}$/,
      expected: 'a key of 32 letters and digits',
    },
    {
      name: 'host',
      label: 'Region',
      help: 'The service region of your account.',
      example: HOST,
      isOptional: true,
      choices: [HOST, 'events.eu.pagerduty.com'],
    },
  ],
  read(url) {
    const { user, host, path } = url;
    const region = parameterOf(url, 'region').toLowerCase() || 'us';
    const regional = region === 'us' ? HOST : `events.${region}.pagerduty.com`;
    // `pagerduty://key@…` and `pagerduty://key` are what other tools write.
    const [key = user || host] = path;
    return { key, host: host.startsWith('events.') ? host : regional };
  },
  write: ({ key = '', host }) => `pagerduty://${host || HOST}/${key}`,
  target: ({ host }) => host || HOST,
  requests,
};

const SEVERITIES = {
  critical: 'critical',
  warning: 'warning',
  unknown: 'info',
  ok: 'info',
} as const;

/** Mirrors each incident in PagerDuty: triggered, acknowledged, unacknowledged and resolved. */
function requests({ message, values }: Delivery) {
  const { key = '', host } = values;
  // One failure resends all events, so those that page come last.
  const incidents = message.incidents.toSorted(
    (one, other) => Number(one.isReleased === true) - Number(other.isReleased === true),
  );
  const events = incidents.flatMap((incident) =>
    actionsOf(message, incident).map((action) => ({
      routing_key: key,
      event_action: action,
      // Include the source, since incident numbers repeat across installations.
      dedup_key: clipped(`opsbro ${cleanText(message.source.name)} ${incident.id}`, 255),
      ...(action === 'trigger' ? details(message, incident) : {}),
    })),
  );
  const url = `https://${host || HOST}/v2/enqueue`;
  return events.map((event) => ({ ...postJson(url, event), findFix }));
}

function findFix(_: Json, text: string): string | undefined {
  if (!/invalid routing key/i.test(text)) return undefined;
  return 'PagerDuty does not know the integration key; check it and the region';
}

function actionsOf(
  { kind }: AlertMessage,
  { severity, closedMs, ackedBy, isReleased, changes, leftOut }: MessageIncident,
): readonly string[] {
  // A test resolves itself.
  if (kind === 'test') return ['trigger', 'resolve'];
  if (severity === 'ok' || closedMs !== null) return ['resolve'];
  // PagerDuty has no unacknowledge event and does not page again for an acknowledged incident.
  if (ackedBy === '') return isReleased ? ['resolve', 'trigger'] : ['trigger'];
  return changes.length + leftOut === 0 ? ['acknowledge'] : ['trigger', 'acknowledge'];
}

function details(
  { source, fleet, notes }: AlertMessage,
  incident: MessageIncident,
): Record<string, Json> {
  const { title, severity, openedMs, changes, leftOut, url, related } = incident;
  const server = cleanText(source.name);
  const nodes = [...new Set(changes.map(({ nodeName }) => cleanText(nodeName)))].filter(Boolean);
  const outputs = changes.slice(0, 20).map(({ nodeName, check, item, from, to, text, isGone }) => {
    const name = [nodeName, check, item].filter(Boolean).join(' ');
    return cleanText(`${name}: ${from} → ${isGone ? 'closed' : to}, ${clipped(text, 500)}`);
  });
  const owners = ownerLines(incident);
  const left = leftOut + changes.length - outputs.length;
  return {
    client: `OpsBro ${server}`,
    ...(source.url === null ? {} : { client_url: source.url }),
    links: url === null ? [] : [{ href: url, text: `Incident ${incident.id}` }],
    payload: {
      summary: clipped(cleanText(title), 1_024),
      source: clipped(nodes.join(', ') || server, 255),
      severity: SEVERITIES[severity],
      timestamp: new Date(openedMs).toISOString(),
      custom_details: {
        changes: left > 0 ? [...outputs, `and ${left} more`] : outputs,
        fleet: `${fleet.nodesDown} of ${fleet.nodes} nodes down`,
        ...(incident.unreachable && { unreachable: cleanText(unreachableText(incident)) }),
        ...(owners.length > 0 && { owners }),
        'shortly before': related.map(cleanText),
        notes: notes.map(cleanText),
      },
    },
  };
}
