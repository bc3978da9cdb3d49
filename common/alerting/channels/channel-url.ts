import { AppError } from '@/common/base/errors';

/**
 * Decoded parts of `scheme://user:password@host:port/path?name=value#fragment`. Uses a custom
 * parser because browsers disagree on unknown schemes and tokens are case-sensitive.
 */
export interface ChannelUrl {
  readonly scheme: string;
  readonly user: string;
  readonly password: string;
  /** IPv6 addresses keep their brackets. */
  readonly host: string;
  readonly port: string;
  /** Non-empty path segments. */
  readonly path: readonly string[];
  readonly query: ReadonlyMap<string, string>;
  readonly fragment: string;
  /** The raw text after `scheme:`. */
  readonly rest: string;
}

const LENGTH_MAX = 8_192;
const PARTS =
  /^(?:\/\/(?:([^/?#]*)@)?(\[[^\]/?#]*\]|[^/?#:]*)(?::(\d{0,5}))?)?([^?#]*)(?:\?([^#]*))?(?:#(.*))?$/s;

/** @throws {AppError} without quoting the input, which may contain a password */
export function readChannelUrl(text: string): ChannelUrl {
  const [, scheme, rest = ''] = /^([a-z][a-z0-9+.-]*):(.*)$/is.exec(text.trim()) ?? [];
  const parts = rest.length > LENGTH_MAX ? null : PARTS.exec(rest);
  if (scheme === undefined || parts === null || /\p{Cc}/u.test(rest)) {
    throw new AppError(
      'INVALID',
      'Invalid channel URL; expected a URL such as slack://…, smtp://… or ntfy://ntfy.sh/topic.',
    );
  }
  const [, login = '', host = '', port = '', path = '', query = '', fragment = ''] = parts;
  const [, user = '', password = ''] = /^([^:]*):?(.*)$/s.exec(login) ?? [];
  return {
    scheme: scheme.toLowerCase(),
    user: decoded(user),
    password: decoded(password),
    host: decoded(host),
    port,
    path: path.split('/').filter(Boolean).map(decoded),
    query: new Map(query.split('&').filter(Boolean).map(pairOf)),
    fragment: decoded(fragment),
    rest,
  };
}

function pairOf(text: string): [string, string] {
  const [, name = '', value = ''] = /^([^=]*)=?(.*)$/s.exec(text) ?? [];
  return [decoded(name).toLowerCase(), decoded(value)];
}

/** Preserves a stray `%`, and `+`, which occurs in email addresses. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** `?name=value&…` for the values that are set; empty if none are. */
export function queryText(values: Readonly<Record<string, string | undefined>>): string {
  const pairs = Object.entries(values).filter(([, value]) => value !== undefined && value !== '');
  const text = pairs.map(([name, value = '']) => `${name}=${encodeURIComponent(value)}`);
  return text.length === 0 ? '' : `?${text.join('&')}`;
}

/** `user:password@`, or an empty string. */
export function loginText(user = '', password = ''): string {
  if (user === '' && password === '') return '';
  const secret = password === '' ? '' : `:${encodeURIComponent(password)}`;
  return `${encodeURIComponent(user)}${secret}@`;
}

/** The first parameter present. Other tools use different names for the same setting. */
export function parameterOf({ query }: ChannelUrl, ...names: readonly string[]): string {
  return names.map((name) => query.get(name)).find((value) => value !== undefined) ?? '';
}

const YES = /^(yes|true|1|on)$/i;

/**
 * Base URL of a self-hosted server: `https://ntfy.example.com/base`.
 * @param path the segments that belong to the base URL
 */
export function serverOf(url: ChannelUrl, path: readonly string[], host = url.host): string {
  const isPlain = YES.test(parameterOf(url, 'disabletls')) || parameterOf(url, 'scheme') === 'http';
  const port = url.port === '' ? '' : `:${url.port}`;
  const base = path.map((each) => `/${encodeURIComponent(each)}`).join('');
  return `${isPlain ? 'http' : 'https'}://${host}${port}${base}`;
}

/** Inverse of `serverOf`: `ntfy.example.com/base` and the flag that disables TLS. */
export function serverParts(server: string): { readonly at: string; readonly disabletls?: string } {
  const [, scheme, at = ''] = /^(https?):\/\/(.*?)\/*$/i.exec(server) ?? [];
  return scheme?.toLowerCase() === 'http' ? { at, disabletls: 'yes' } : { at };
}
