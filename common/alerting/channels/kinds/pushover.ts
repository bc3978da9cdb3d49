import type { Json } from '@/common/base/json';
import { isWorse } from '../../alert';
import type { AlertMessage, MessageIncident } from '../../alert-message';
import type { ChannelKind, ChannelValues } from '../channel-kind';
import { type Delivery, type HttpRequest, linkOf, postJson, textIn } from '../channel-request';
import { parameterOf, queryText, serverParts } from '../channel-url';
import { SERVER_FORM } from '../server-form';
import { inBytes } from '../text/marked-text';

const SERVER = 'https://api.pushover.net';
const KEY = { isSecret: true, form: /^[a-z\d]{30}$/i, expected: '30 letters and digits' } as const;
const PRIORITIES: Readonly<Record<string, number>> = { emergency: 2, high: 1, normal: 0 };
/** Per notification. Each one rings until it is cancelled, so a storm must not send hundreds. */
const EMERGENCIES_MAX = 5;
/** Pushover repeats an emergency at most 50 times. */
const RINGING = { retry: 60, expire: 3_000 };
const TEST_RINGING = { retry: 30, expire: 60 };
const URL_LENGTH_MAX = 512;

export const pushover: ChannelKind = {
  name: 'pushover',
  label: 'Pushover',
  help: 'Rings a phone for a critical alert until the alert is acknowledged or resolved.',
  schemes: ['pushover', 'pover'],
  receivesAllIncidents: true,
  receivesAcknowledgements: true,
  rings: true,
  texts: ['subject', 'short'],
  fields: [
    {
      name: 'user',
      label: 'User key',
      help: 'A user or group key from the Pushover dashboard.',
      example: 'uQiR…1lyJ',
      ...KEY,
    },
    {
      name: 'token',
      label: 'Application token',
      help: 'Create an application at pushover.net/apps/build.',
      example: 'azGD…QyUi',
      ...KEY,
    },
    {
      name: 'priority',
      label: 'Priority of critical alerts',
      help: 'Emergency repeats every minute. High ignores quiet hours, but does not repeat.',
      example: 'emergency',
      isOptional: true,
      choices: Object.keys(PRIORITIES),
    },
    {
      name: 'devices',
      label: 'Devices',
      help: 'Comma-separated. Default: all devices.',
      example: 'phone',
      isOptional: true,
      form: /^[\w-]{1,25}(, ?[\w-]{1,25})*$/,
      expected: 'device names such as phone,tablet',
    },
    {
      name: 'sound',
      label: 'Sound',
      help: 'The sound of critical alerts. Default: the one selected in the app.',
      example: 'siren',
      isOptional: true,
      form: /^[\w-]{1,40}$/,
      expected: 'the name of a sound, such as siren',
    },
    {
      name: 'server',
      label: 'Server',
      help: `Only for a relay. Default: ${SERVER}.`,
      example: SERVER,
      isOptional: true,
      ...SERVER_FORM,
    },
  ],
  read(url) {
    const { scheme, user, password, host, path } = url;
    return {
      // Apprise writes USER@TOKEN/DEVICE, and shoutrrr :TOKEN@USER.
      ...(scheme === 'pover' ? { user, token: host } : { user: host, token: password }),
      priority: pushoverPriority(parameterOf(url, 'priority') || 'emergency'),
      devices: parameterOf(url, 'devices', 'to') || path.join(','),
      sound: parameterOf(url, 'sound'),
      server: parameterOf(url, 'server'),
    };
  },
  write: ({ user = '', token = '', priority, devices, sound, server }) =>
    `pushover://:${token}@${user}/${queryText({ priority, devices, sound, server })}`,
  target: ({ user = '', devices, server }) =>
    [`${user.slice(0, 4)}…`, devices, server && serverParts(server).at].filter(Boolean).join(' '),
  requests,
};

/** Reads a priority as other tools write it. Critical alerts are never quieter than normal. */
export function pushoverPriority(written: string): string {
  const name = written.toLowerCase();
  if (/^(?:-[12]|low|lowest|moderate)$/.test(name)) return 'normal';
  return Object.keys(PRIORITIES).find((one) => String(PRIORITIES[one]) === name) ?? name;
}

/** One failure resends all requests, so those that ring come last. */
function requests(delivery: Delivery): HttpRequest[] {
  const { message, values } = delivery;
  const priority = PRIORITIES[values.priority || 'emergency'] ?? 0;
  // A test shows how a critical alert sounds.
  if (message.kind === 'test') return [post(delivery, message, priority, TEST_RINGING)];
  const urgent = message.incidents.filter((incident) => isUrgent(incident, message));
  const ringing = priority === 2 ? urgent.slice(0, EMERGENCIES_MAX) : [];
  const rest = message.incidents.filter((incident) => !ringing.includes(incident));
  const restPriority = urgent.length > ringing.length ? Math.min(priority, 1) : 0;
  // Sent apart, so that an acknowledged alert does not give a new problem its title and link.
  const parts = [rest.filter(isOnlyStop), rest.filter((incident) => !isOnlyStop(incident))];
  const summaries = message.incidents.length === 0 ? [rest] : parts.filter(({ length }) => length);
  return [
    ...message.incidents.filter(stopsRinging).map((incident) => cancel(delivery, incident)),
    ...summaries.map((part) =>
      post(delivery, partOf(message, part), quietPriority(part, delivery) ?? restPriority),
    ),
    ...ringing.map((incident) =>
      post(delivery, partOf(message, [incident]), 2, {
        ...RINGING,
        tags: tagOf(delivery, incident),
      }),
    ),
  ];
}

/** A new or worsened critical problem, a reminder of one, or one that needs a person again. */
function isUrgent(incident: MessageIncident, { kind }: AlertMessage): boolean {
  const { severity, ackedBy, closedMs, isReleased, isRinging, changes } = incident;
  if (severity !== 'critical' || ackedBy !== '' || closedMs !== null) return false;
  if (isRinging === false) return false;
  if (isReleased === true || changes.length === 0) return true;
  // An alert that starts flapping has rung already.
  const hasRung = kind === 'update' || (kind === 'reminder' && isRinging === undefined);
  return changes.some(
    ({ from, to, isFlapping }) => to === 'critical' && !(hasRung && isFlapping && from === to),
  );
}

/** At -1 a message makes no sound, and at -2 it only appears in the app. */
function quietPriority(
  incidents: readonly MessageIncident[],
  { mutesRecovery }: Delivery,
): number | undefined {
  const shown = incidents.filter((incident) => !(mutesRecovery && isImprovement(incident)));
  if (incidents.length === 0 || !shown.every(isOnlyStop)) return undefined;
  return shown.length === 0 ? -2 : -1;
}

function isImprovement({ changes }: MessageIncident): boolean {
  return (
    changes.length > 0 && changes.every(({ from, to }) => to !== 'unknown' && isWorse(from, to))
  );
}

/** An acknowledgement, a silence or the like: the status that the channel knows is unchanged. */
function isOnlyStop({ ackedBy, isRinging, closedMs, changes, leftOut }: MessageIncident): boolean {
  const isStopped = ackedBy !== '' || isRinging === false;
  return isStopped && closedMs === null && changes.length + leftOut === 0;
}

function stopsRinging(incident: MessageIncident): boolean {
  const { severity, ackedBy, closedMs, isRinging, changes, leftOut } = incident;
  if (ackedBy !== '' || closedMs !== null || severity === 'ok') return true;
  if (isRinging !== undefined) return !isRinging;
  // An earlier version may have queued the message.
  const hasImproved = changes.some(({ from }) => from === 'critical' || from === 'unknown');
  return severity === 'warning' && (hasImproved || leftOut > 0);
}

function partOf(message: AlertMessage, incidents: readonly MessageIncident[]): AlertMessage {
  const [worst] = incidents;
  if (worst === undefined || incidents.length === message.incidents.length) return message;
  const kind = worst.closedMs === null && worst.ackedBy === '' ? message.kind : 'update';
  return { ...message, kind, severity: worst.severity, incidents };
}

function post(
  { values, textsOf }: Delivery,
  message: AlertMessage,
  priority: number,
  ringing: Readonly<Record<string, Json>> = {},
): HttpRequest {
  const { token = '', user = '', devices, sound } = values;
  const [texts, url = ''] = [textsOf(message), linkOf(message)];
  const title = texts.subject(250);
  const isCritical =
    message.kind === 'test' || message.incidents.some((one) => isUrgent(one, message));
  const body = {
    token,
    user,
    title,
    // Pushover rejects an empty message.
    message: texts.short(inBytes(1_024)).trim() || title,
    priority,
    ...(priority === 2 && ringing),
    ...(devices && { device: devices.replaceAll(' ', '') }),
    ...(sound && isCritical && { sound }),
    ...(url !== '' && url.length <= URL_LENGTH_MAX && { url, url_title: 'Open in OpsBro' }),
  };
  return { ...postJson(apiUrl(values, 'messages'), body), evaluateResponse, findFix };
}

function cancel(delivery: Delivery, incident: MessageIncident): HttpRequest {
  return {
    is: 'http',
    method: 'POST',
    url: apiUrl(delivery.values, `receipts/cancel_by_tag/${tagOf(delivery, incident)}`),
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
    body: `token=${delivery.values.token}`,
    mayBeRejected: true,
  };
}

/**
 * Tags are shared by all users of an application, and alert numbers repeat across installations.
 * The channel's ID outlasts a change of its settings, and of the server that sends.
 */
function tagOf({ channelId = '' }: Delivery, { id }: MessageIncident): string {
  const hash = [...channelId].reduce(
    (sum, one) => (Math.imul(sum, 31) + one.charCodeAt(0)) >>> 0,
    0,
  );
  return `opsbro_${hash.toString(36)}_${id.replace(/\W/g, '_')}`;
}

function apiUrl({ server }: ChannelValues, path: string): string {
  return `${(server || SERVER).replace(/\/+$/, '')}/1/${path}.json`;
}

function evaluateResponse(answer: Json): { refusal?: string; isFixable?: boolean } {
  if (textIn(answer, 'status') !== '1')
    return { refusal: 'The response is not from Pushover; check the server.', isFixable: true };
  // It accepts a message for a user without devices, and delivers it nowhere.
  return /no active devices/i.test(textIn(answer, 'info') ?? '')
    ? { refusal: 'The Pushover user has no active device; sign in to the app.', isFixable: true }
    : {};
}

function findFix(answer: Json): string | undefined {
  if (textIn(answer, 'token') !== undefined)
    return 'Pushover does not know the application token; enter it again';
  if (textIn(answer, 'user') !== undefined)
    return 'Pushover does not know the user key, or the user has no active device';
  return textIn(answer, 'errors', '0');
}
