import { parseUrl } from '@/common/base/parse-url';
import type { ClientApi } from './client-api';
import type { CallOptions, ClientOptions } from './client-options';
import { httpCall } from './http-call';
import { createLiveSocket } from './live-socket';
import { OpsbroError } from './opsbro-error';
import { connectionsTo } from './server-trust';

// In the built client, this module also declares every named type of the API, such as `MonitorRow`.
export type * from './client-api';
export { type ClientOptions, OpsbroError };

export type Client = ClientApi & {
  /** Closes open connections. Optional at the end of a script. */
  close(): void;
};

/**
 * A typed API client for Node.js scripts.
 *
 *     const client = createClient({ url, token });
 *     const { rows } = await client.nodes.list.query({ state: 'stale' });
 *     for await (const { data } of client.nodes.watch.subscribe({})) console.log(data.name);
 *
 * @throws {OpsbroError} UNREACHABLE for invalid options; failed calls also throw `OpsbroError`
 */
export function createClient(options: ClientOptions): Client {
  const origin = originOf(options.url);
  const agent = connectionsTo({ ...options, url: origin });
  const target = { origin, token: options.token, agent };
  const live = createLiveSocket(target);

  const verb = (path: string) => ({
    query: (input?: unknown, call?: CallOptions) =>
      httpCall(target, { type: 'query', path, input }, call),
    mutate: (input?: unknown, call?: CallOptions) =>
      httpCall(target, { type: 'mutation', path, input }, call),
    subscribe: (input?: unknown, call?: CallOptions) => live.subscribe(path, input, call),
  });
  const area = (name: string) => named((word) => verb(`${name}.${word}`));
  function close(): void {
    live.close();
    agent?.destroy();
  }
  return named((name) => (name === 'close' ? close : area(name))) as Client;
}

/** A proxy for any property name. It is not thenable, so awaiting it by accident is harmless. */
function named(make: (name: string) => unknown): unknown {
  const isName = (key: string | symbol): key is string => typeof key === 'string' && key !== 'then';
  return new Proxy({}, { get: (_, key) => (isName(key) ? make(key) : undefined) });
}

const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/;

/** A token must not cross a network in the clear. */
function originOf(text: string): string {
  const url = parseUrl(text);
  if (url?.protocol === 'https:') return url.origin;
  if (url?.protocol === 'http:' && LOOPBACK.test(url.hostname)) return url.origin;
  const expected = 'Expected an https:// server address, or http:// on localhost';
  throw new OpsbroError('UNREACHABLE', `${expected}, as url; got ${JSON.stringify(text)}.`);
}
