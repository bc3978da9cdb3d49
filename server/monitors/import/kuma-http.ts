import { parseJson } from '@/common/base/json';
import { isUrl } from '@/common/base/parse-url';
import { REDIRECTS_MAX } from '@/common/monitoring/probe-definition';
import { mayHoldCredential, secretsIn } from '@/common/monitoring/probe-secrets';
import type { ExportRow } from './export-row';
import { kumaAssertions } from './kuma-json-query';
import { durationOf, type MonitorDraft } from './tool-export';

type Fields = Record<string, unknown>;

export interface KumaContext {
  /** By ID. A JSON backup has none. */
  readonly proxies: ReadonlyMap<string, ExportRow>;
  readonly certificateDays: number;
}

/** Kuma requests HTML as a browser does, and login proxies respond differently without this. */
const ACCEPT = 'text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8';
const CONTENT_TYPES: Readonly<Record<string, string>> = {
  json: 'application/json',
  form: 'application/x-www-form-urlencoded',
  xml: 'text/xml; charset=utf-8',
};
const CREDENTIAL = /pass|pwd|secret|token|key|auth|cred/i;

/** The types http, keyword and json-query. */
export function kumaHttp(row: ExportRow, context: KumaContext, draft: MonitorDraft): Fields {
  if (row.text('ip_family') === 'ipv6')
    throw new Error('a monitor cannot be limited to IPv6. Add one for the IPv6 address');
  if (row.has('ip_family')) draft.notes.push('It is no longer limited to IPv4.');
  const { target, login } = splitLogin(row.text('url').trim());
  if (CREDENTIAL.test(target.replace(/^[^?]*/, '')))
    draft.notes.push('Its URL seems to contain a credential, which all users can see.');
  if (/^[^/]*\/\/[^/]*%[^/]*@/.test(row.text('url')))
    draft.notes.push('The login in its URL is now percent-decoded, as in curl.');
  const headers = headersOf(row, draft);
  const redirects = row.number('maxredirects', 10);
  if (redirects > REDIRECTS_MAX) draft.notes.push(`It follows at most ${REDIRECTS_MAX} redirects.`);
  const verify = !row.isOn('ignore_tls');
  const timeout = Math.max(0, row.number('timeout')) || (row.number('interval', 60) * 4) / 5;
  // A login in the URL replaces the header, and the header replaces the authentication method.
  if (login !== undefined) headers.delete('authorization');
  return {
    type: 'http',
    target,
    method: row.text('method').toUpperCase() || 'GET',
    ...(headers.has('authorization') ? {} : authenticationOf(row, login, draft)),
    ...bodyOf(row, headers, draft),
    headers: [...headers.values()].map((line) => withSecret(line, draft)),
    ...proxyOf(row, context, draft),
    ...contentOf(row, draft),
    expect: statusesOf(row),
    ...(redirects > 0 ? { max_redirects: Math.min(redirects, REDIRECTS_MAX) } : { follow: false }),
    verify,
    certificate_days: verify && row.isOn('expiry_notification') ? context.certificateDays : 0,
    timeout: durationOf('timeout', timeout, [0.1, 60], draft),
  };
}

interface Login {
  readonly user: string;
  readonly password: string;
}

function splitLogin(written: string): { target: string; login?: Login } {
  if (!isUrl(written)) return { target: written };
  const url = new URL(written);
  const login = { user: decoded(url.username), password: decoded(url.password) };
  if (login.user + login.password === '') return { target: written };
  url.username = '';
  url.password = '';
  return { target: url.href, login };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Stores a value, and returns the reference to it. */
function secret(name: string, value: string, draft: MonitorDraft): string {
  if (value === '') return '';
  draft.secrets = { ...draft.secrets, [name]: value };
  return `\${${name}}`;
}

function authenticationOf(row: ExportRow, login: Login | undefined, draft: MonitorDraft): Fields {
  const stored = { user: row.text('basic_auth_user'), password: row.text('basic_auth_pass') };
  const method = row.text('auth_method');
  if (!['', 'basic', 'bearer'].includes(method))
    throw new Error(`${method} authentication is not supported`);
  if (login === undefined && method === 'bearer')
    return { bearer: secret('TOKEN', row.text('bearer_token'), draft) };
  const { user, password } = login ?? (method === 'basic' ? stored : { user: '', password: '' });
  return { user, password: secret('PASSWORD', password, draft) };
}

/** Lines by name in lower case. */
function headersOf(row: ExportRow, { notes }: MonitorDraft): Map<string, string> {
  const own = row.text('headers').trim() === '' ? {} : row.json('headers');
  if (own === undefined) throw new Error('its headers are not valid JSON');
  const isUncached = row.isOn('cache_bust');
  if (isUncached) notes.push('It sends Cache-Control: no-cache instead of a random parameter.');
  const all = {
    Accept: ACCEPT,
    ...(isUncached && { 'Cache-Control': 'no-cache' }),
    ...Object(own),
  };
  return new Map(
    Object.entries(all)
      .filter(([name, value]) => value !== null && !/^content-length$/i.test(name))
      .map(([name, value]) => [name.toLowerCase(), `${name}: ${value}`]),
  );
}

function withSecret(line: string, draft: MonitorDraft): string {
  if (!mayHoldCredential(line)) return line;
  const [, name = '', value = ''] = /^([^:]*): (.*)$/s.exec(line) ?? [];
  return `${name}: ${secret(`HEADER_${name.toUpperCase().replace(/\W/g, '_')}`, value, draft)}`;
}

function bodyOf(row: ExportRow, headers: Map<string, string>, draft: MonitorDraft): Fields {
  const written = row.text('body');
  if (written.trim() === '') return {};
  const encoding = row.text('http_body_encoding') || 'json';
  if (encoding === 'json' && parseJson(written) === undefined)
    throw new Error('its body is not valid JSON');
  if (!headers.has('content-type'))
    headers.set('content-type', `Content-Type: ${CONTENT_TYPES[encoding] ?? 'text/plain'}`);
  if (!CREDENTIAL.test(written) && secretsIn(written).length === 0) return { body: written };
  draft.notes.push('Its body may contain a credential, so it is stored as a secret.');
  // A secret is one line.
  const body = secret('BODY', written.trim().replace(/\s*\n\s*|\t/g, ' '), draft);
  return { body, encode_secrets: false };
}

function proxyOf(row: ExportRow, { proxies }: KumaContext, draft: MonitorDraft): Fields {
  if (!row.has('proxy_id')) return {};
  const proxy = proxies.get(row.text('proxy_id'));
  if (proxy === undefined)
    throw new Error('it uses a proxy that the export lacks. Import kuma.db instead');
  if (!proxy.isOn('active')) return {};
  if (proxy.text('protocol') !== 'http')
    throw new Error(`${proxy.text('protocol')} proxies are not supported`);
  return {
    proxy: `http://${proxy.text('host')}:${proxy.text('port')}`,
    ...(proxy.isOn('auth') && {
      proxy_user: proxy.text('username'),
      proxy_password: secret('PROXY_PASSWORD', proxy.text('password'), draft),
    }),
  };
}

function contentOf(row: ExportRow, { notes }: MonitorDraft): Fields {
  const type = row.text('type');
  if (type === 'json-query') {
    if (row.isOn('retry_only_on_status_code_failure'))
      notes.push('A failed JSON query is now retried like any other failure.');
    return { json: kumaAssertions(row, notes) };
  }
  if (type !== 'keyword') return {};
  if (row.isOn('invert_keyword')) throw new Error('an inverted keyword is not supported');
  return { contains: row.text('keyword') };
}

function statusesOf(row: ExportRow): string {
  const codes = row.json('accepted_statuscodes_json') ?? row.json('accepted_statuscodes');
  if (codes === undefined && !row.has('accepted_statuscodes_json')) return '200-299';
  if (!Array.isArray(codes) || codes.length === 0) throw new Error('it accepts no status code');
  // Kuma also offers codes up to 999, which are not HTTP.
  return codes.filter((code) => !/^[6-9]\d\d/.test(String(code))).join(',');
}
