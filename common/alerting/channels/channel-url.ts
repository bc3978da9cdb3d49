import { AppError } from '@/common/base/errors';

/**
 * The parts of `scheme://user:password@host:port/path?name=value#fragment`, decoded. Read by hand:
 * browsers disagree on schemes that they do not know, and tokens must keep their capital letters.
 */
export interface ChannelUrl {
  readonly scheme: string;
  readonly user: string;
  readonly password: string;
  /** An IPv6 address is in its brackets. */
  readonly host: string;
  readonly port: string;
  /** What is between the slashes, without what is empty. */
  readonly path: readonly string[];
  readonly query: ReadonlyMap<string, string>;
  readonly fragment: string;
  /** All behind `scheme:`, as it was written. */
  readonly rest: string;
}

const LENGTH_MAX = 8_192;
const PARTS =
  /^(?:\/\/(?:([^/?#]*)@)?(\[[^\]/?#]*\]|[^/?#:]*)(?::(\d{0,5}))?)?([^?#]*)(?:\?([^#]*))?(?:#(.*))?$/s;

/** @throws {AppError} without a word of the text, since there may be a password in it */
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

/** A `%` that encodes nothing is itself; so is a `+`, which mail addresses have. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** `?name=value&…` of those that have a value; nothing where none has. */
export function queryText(values: Readonly<Record<string, string | undefined>>): string {
  const pairs = Object.entries(values).filter(([, value]) => value !== undefined && value !== '');
  const text = pairs.map(([name, value = '']) => `${name}=${encodeURIComponent(value)}`);
  return text.length === 0 ? '' : `?${text.join('&')}`;
}

/** `user:password@`, or nothing. */
export function loginText(user = '', password = ''): string {
  if (user === '' && password === '') return '';
  const secret = password === '' ? '' : `:${encodeURIComponent(password)}`;
  return `${encodeURIComponent(user)}${secret}@`;
}

/** The first of these parameters that is there; people come with the words of several tools. */
export function parameterOf({ query }: ChannelUrl, ...names: readonly string[]): string {
  return names.map((name) => query.get(name)).find((value) => value !== undefined) ?? '';
}

const YES = /^(yes|true|1|on)$/i;

/**
 * The server that people run themselves, as an address: `https://ntfy.example.com/base`.
 * @param path what of the path belongs to the server
 */
export function serverOf(url: ChannelUrl, path: readonly string[], host = url.host): string {
  const isPlain = YES.test(parameterOf(url, 'disabletls')) || parameterOf(url, 'scheme') === 'http';
  const port = url.port === '' ? '' : `:${url.port}`;
  const base = path.map((each) => `/${encodeURIComponent(each)}`).join('');
  return `${isPlain ? 'http' : 'https'}://${host}${port}${base}`;
}

/** The reverse of `serverOf`: `ntfy.example.com/base`, and what says that it has no TLS. */
export function serverParts(server: string): { readonly at: string; readonly disabletls?: string } {
  const [, scheme, at = ''] = /^(https?):\/\/(.*?)\/*$/i.exec(server) ?? [];
  return scheme?.toLowerCase() === 'http' ? { at, disabletls: 'yes' } : { at };
}
