import type { inferRouterInputs } from '@trpc/server';
import type { MonitorDefinition } from '@/common/monitoring/monitor';
import { targetOf, titleOfTarget } from '@/common/monitoring/monitor-label';
import { type ProbeSecrets, secretsIn } from '@/common/monitoring/probe-secrets';
import { MONITOR_TYPES, type MonitorType } from '@/common/monitoring/probe-types';
import type { AppRouter } from '@/server/api/app-router';

const DEFAULTS = {
  title: '',
  target: '',
  tags: '',
  slow: '',
  method: '',
  headers: '',
  body: '',
  encode_secrets: '',
  json: '',
  user: '',
  password: `\${PASSWORD}`,
  bearer: `\${TOKEN}`,
  proxy: '',
  proxy_user: '',
  proxy_password: `\${PROXY_PASSWORD}`,
  max_redirects: '20',
  ca: '',
  servername: '',
  interval: '60s',
  timeout: '5s',
  attempts: '2',
  retry_interval: '',
  group: '',
  probes: '1',
  quorum: '1',
  expect: '',
  contains: '',
  certificate_days: '14',
  record: 'A',
  server: '',
  period: '1d',
  schedule: '',
  timezone: 'UTC',
  grace: '5m',
  read_output: 'signals',
  failure_pattern: '',
};

export type MonitorTextField = keyof typeof DEFAULTS;

export interface MonitorForm extends Readonly<Record<MonitorTextField, string>> {
  readonly type: MonitorType;
  readonly timing: 'period' | 'schedule';
  readonly auth: 'none' | 'basic' | 'bearer';
  /** Newly entered values, by name. */
  readonly secrets: ProbeSecrets;
  readonly nodes: readonly string[];
  readonly parents: readonly string[];
  readonly follow: boolean;
  readonly verify: boolean;
  readonly paused: boolean;
  readonly imported_token?: string;
  /** Whether the URL of the former tool stays valid. */
  readonly keepsImported: boolean;
}

const PROBED = [
  'interval',
  'timeout',
  'slow',
  'attempts',
  'retry_interval',
  'group',
  'probes',
  'quorum',
] as const;
const OWN_FIELDS: Readonly<Record<MonitorType, readonly MonitorTextField[]>> = {
  http: [
    ...PROBED,
    'method',
    'headers',
    'body',
    'encode_secrets',
    'expect',
    'contains',
    'json',
    'proxy',
    'proxy_user',
    'max_redirects',
    'servername',
    'ca',
    'certificate_days',
  ],
  tcp: [...PROBED, 'contains'],
  tls: [...PROBED, 'servername', 'ca', 'certificate_days'],
  dns: [...PROBED, 'record', 'server', 'expect'],
  ping: PROBED,
  heartbeat: ['grace', 'read_output', 'failure_pattern'],
};
const AUTH_FIELDS = { none: [], basic: ['user', 'password'], bearer: ['bearer'] } as const;

export function monitorForm(type: MonitorType, definition?: MonitorDefinition | null): MonitorForm {
  const texts = Object.entries(definition ?? {})
    .filter(([key]) => key in DEFAULTS)
    .map(([key, value]) => [
      key,
      [value].flat().join(key === 'tags' ? ', ' : '\n') || DEFAULTS[key as MonitorTextField],
    ]);
  const timing = definition?.type === 'heartbeat' && definition.schedule ? 'schedule' : 'period';
  const form: MonitorForm = {
    ...DEFAULTS,
    type,
    timing,
    auth: 'none',
    secrets: {},
    nodes: [],
    parents: [],
    follow: true,
    verify: true,
    paused: false,
    keepsImported: true,
    // What a saved heartbeat without the key does.
    ...(definition?.type === 'heartbeat' && { read_output: 'guess' }),
    ...definition,
    ...Object.fromEntries(texts),
  };
  if (definition?.type !== 'http') return form;
  const { user, password, bearer, proxy_user, proxy_password } = definition;
  // A file may have a user without a password.
  return {
    ...form,
    ...(bearer !== '' && { auth: 'bearer' }),
    ...(user + password !== '' && { auth: 'basic', password }),
    ...(proxy_user !== '' && { proxy_password }),
  };
}

/** The text fields that apply to the form's current choices. */
export function activeFields({ type, timing, auth, proxy_user }: MonitorForm): MonitorTextField[] {
  const fields: MonitorTextField[] = ['title', 'tags', ...OWN_FIELDS[type]];
  if (type === 'heartbeat')
    return timing === 'period' ? [...fields, 'period'] : [...fields, 'schedule', 'timezone'];
  if (type === 'http') fields.push(...AUTH_FIELDS[auth]);
  if (type === 'http' && proxy_user !== '') fields.push('proxy_password');
  return [...fields, 'target'];
}

type DefinitionInput = inferRouterInputs<AppRouter>['monitors']['test']['definition'];

/** The server converts and validates the texts. An empty field gets its default. */
export function definitionOf(form: MonitorForm): DefinitionInput {
  const { type, paused, parents, nodes, follow, verify, keepsImported, imported_token } = form;
  const target = form.target.trim();
  const texts = activeFields(form).filter((key) => form[key].trim() !== '' || key === form.timing);
  return {
    ...Object.fromEntries(texts.map((key) => [key, form[key]])),
    type,
    paused,
    parents,
    title: titleOf(form),
    ...(type === 'heartbeat' && keepsImported && imported_token && { imported_token }),
    ...(type !== 'heartbeat' && { nodes, target }),
    ...(type === 'tls' && { verify, target: target.replace(/^https:\/\/([^/]+).*/i, '$1') }),
    ...(type === 'http' && {
      verify,
      follow,
      target: /^$|:\/\//.test(target) ? target : `https://${target}`,
    }),
  } as DefinitionInput;
}

/** The entered secrets that the form still refers to. */
export function enteredSecrets(form: MonitorForm): ProbeSecrets {
  const used = activeFields(form).flatMap((key) => secretsIn(form[key]));
  return Object.fromEntries(
    Object.entries(form.secrets).filter(([name, value]) => value !== '' && used.includes(name)),
  );
}

export function titleOf({ title, target, type }: MonitorForm): string {
  return title.trim() || (type === 'heartbeat' ? '' : titleOfTarget(target));
}

export function targetText(definition: MonitorDefinition | null): string {
  if (definition === null) return 'Invalid file';
  return `${MONITOR_TYPES.find(({ value }) => value === definition.type)?.label} · ${targetOf(definition)}`;
}
