import { parseJsonAssertion } from '@/common/monitoring/json-assertion';
import { HTTPS_PORT, type ProbeOfType } from '@/common/monitoring/probe-definition';
import { parseStatuses, splitRecords } from '@/common/monitoring/probe-expectations';
import { durationMs, type HostAndPort, splitAddress } from '@/common/monitoring/probe-fields';
import {
  expandSecrets,
  mayHoldCredential,
  type ProbeSecrets,
  secretNamesOf,
  secretsIn,
  splitHeader,
} from '@/common/monitoring/probe-secrets';
import type { Host } from '../host';
import type { DnsProbe } from './dns-probe';
import type { HttpProbe } from './http-probe';
import type { TcpProbe } from './tcp-probe';
import type { TlsProbe } from './tls-probe';

type Files = Pick<Host, 'tryText'>;

/** @throws {Error} for a missing file or an unusable secret, without its value */
export function prepareHttp(
  definition: ProbeOfType<'http'>,
  secrets: ProbeSecrets,
  host: Files,
): HttpProbe {
  const expand = (text: string): string => expandSecrets(text, secrets);
  const { body, bearer, proxy } = definition;
  const proxyLogin = basicAuth(
    'proxy-authorization',
    definition.proxy_user,
    definition.proxy_password,
    secrets,
  );
  return {
    url: new URL(definition.target).href,
    method: definition.method || (body === '' ? 'GET' : 'POST'),
    headers: headersOf([
      ...definition.headers.map(expand),
      ...basicAuth('authorization', definition.user, definition.password, secrets),
      ...(bearer === '' ? [] : [`authorization: Bearer ${expand(bearer)}`]),
    ]),
    privateHeaders: [
      'authorization',
      ...definition.headers
        .filter(mayHoldCredential)
        .flatMap((line) => splitHeader(expand(line))?.name ?? []),
    ],
    servername: definition.servername?.toLowerCase() || undefined,
    body: body === '' ? undefined : expand(body),
    proxy: proxy === '' ? undefined : { url: new URL(proxy), headers: headersOf(proxyLogin) },
    ca: certificatesOf(definition.ca, host),
    verify: definition.verify,
    isExpected: parseStatuses(definition.expect) ?? (() => false),
    contains: definition.contains || undefined,
    json: definition.json.map(parseJsonAssertion),
    follow: definition.follow ? definition.max_redirects : 0,
    hasSecrets: secretNamesOf(definition).length > 0,
    hasSecretBody: secretsIn(body).length > 0,
  };
}

export function prepareTcp({ target, contains }: ProbeOfType<'tcp'>): TcpProbe {
  return { ...addressOf(target), contains: contains || undefined };
}

/** @throws {Error} for a missing file */
export function prepareTls({ target, servername, ca }: ProbeOfType<'tls'>, host: Files): TlsProbe {
  const address = addressOf(target, HTTPS_PORT);
  return { ...address, servername: servername || address.host, ca: certificatesOf(ca, host) };
}

export function prepareDns({
  target,
  record,
  server,
  expect,
  timeout,
}: ProbeOfType<'dns'>): DnsProbe {
  return {
    name: target,
    type: record,
    server: server || undefined,
    expected: splitRecords(expect),
    timeoutMs: durationMs(timeout),
  };
}

function addressOf(target: string, portDefault?: number): HostAndPort {
  const address = splitAddress(target, portDefault);
  if (address === undefined) throw new Error(`invalid address ${target}`);
  return address;
}

function basicAuth(
  header: string,
  user: string,
  password: string,
  secrets: ProbeSecrets,
): string[] {
  if (user + password === '') return [];
  return [
    `${header}: Basic ${Buffer.from(`${user}:${expandSecrets(password, secrets)}`).toString('base64')}`,
  ];
}

function headersOf(lines: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    lines.map((line) => {
      const header = splitHeader(line);
      if (header === undefined)
        throw new Error('a header with a secret must be one "Name: value" line');
      // Node.js writes header strings as Latin-1.
      return [header.name, Buffer.from(header.value).toString('latin1')];
    }),
  );
}

function certificatesOf(path: string, host: Files): string | undefined {
  if (path === '') return undefined;
  const text = host.tryText(path);
  if (text?.includes('-----BEGIN CERTIFICATE-----')) return text;
  throw new Error(`ca=${path}: expected the absolute path of a PEM certificate file`);
}
