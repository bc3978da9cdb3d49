import type { CollectorParameters } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import {
  addressText,
  isThisMachine,
  type ServiceAddress,
} from '@/agent/collectors/network/service-address';
import { ServiceError, serviceError } from '@/agent/collectors/network/service-error';
import { ServiceWatch } from '@/agent/collectors/service/service-presence';
import { tlsTrustOf } from '@/agent/collectors/service/tls-trust';
import { untilAborted } from '@/common/base/until-aborted';
import { type ErrorFields, errorKindOf } from './error-kind';

type Row = Readonly<Record<string, unknown>>;

/** The server denied access to this role. */
export class AccessDeniedError extends Error {}

/** Shared, because several collectors monitor the same server. */
export const watch = new ServiceWatch({
  pack: 'postgresql',
  name: 'PostgreSQL',
  programs: ['postgres', 'postmaster'],
  directories: (host) => [
    ...host.list('/usr/lib/postgresql').map((version) => `/usr/lib/postgresql/${version}/bin`),
    ...host
      .list('/usr')
      .filter((name) => name.startsWith('pgsql-'))
      .map((name) => `/usr/${name}/bin`),
  ],
});

export function addressOf(host: Host, parameters: CollectorParameters): ServiceAddress {
  const address = { host: parameters.text('host'), port: parameters.whole('port') };
  const directory = parameters.text('socket_directory');
  const path = `${directory}/.s.PGSQL.${address.port}`;
  const isUsed = directory !== '' && isThisMachine(address.host) && host.exists(path);
  return isUsed ? { path } : address;
}

export function roleOf(host: Host, parameters: CollectorParameters): string {
  return parameters.text('user') || host.user.name;
}

/**
 * Runs one statement on a dedicated connection and always closes it. The driver is loaded on first
 * use.
 * @throws {ServiceError} {@link AccessDeniedError}
 */
export async function queryRows(
  {
    host,
    parameters,
    signal,
  }: { host: Host; parameters: CollectorParameters; signal: AbortSignal },
  statement: string,
  database = parameters.text('database'),
): Promise<readonly Row[]> {
  const address = addressOf(host, parameters);
  const { default: pg } = await import('pg');
  const client = new pg.Client({
    host: 'path' in address ? parameters.text('socket_directory') : address.host,
    port: parameters.whole('port'),
    user: roleOf(host, parameters),
    password: parameters.text('password'),
    database,
    application_name: 'opsbro',
    ssl: 'path' in address ? false : (tlsTrustOf(host, parameters) ?? false),
  });
  client.on('error', () => undefined);
  let isLoggedIn = false;
  const ask = async () => {
    await client.connect();
    isLoggedIn = true;
    // Preceding SET commands have results of their own.
    return [await client.query<Row>(statement)].flat().at(-1)?.rows ?? [];
  };
  try {
    return await untilAborted(ask(), signal);
  } catch (error) {
    throw faultOf(error, isLoggedIn, addressText(address), signal);
  } finally {
    close(client, signal);
  }
}

/** A graceful close would wait forever on a hung server. */
function close(
  client: { end(): Promise<void>; readonly connection?: unknown },
  signal: AbortSignal,
): void {
  const { stream } = Object(client.connection) as { stream?: { destroy(): void } };
  if (signal.aborted) stream?.destroy();
  else client.end().catch(() => stream?.destroy());
}

function faultOf(error: unknown, isLoggedIn: boolean, where: string, signal: AbortSignal): Error {
  if (signal.aborted || !(error instanceof Error)) return serviceError(where, error, signal);
  const { message } = error;
  switch (errorKindOf(error, isLoggedIn)) {
    case 'denied':
      return new AccessDeniedError(message, { cause: error });
    case 'outage': {
      const what = isLoggedIn ? 'cannot run queries' : 'is not accepting connections';
      const { detail } = error as ErrorFields;
      return new ServiceError(
        'broken',
        `${where} ${what}: ${message}${detail ? `. ${detail}` : ''}`,
      );
    }
    case 'statement':
      return new Error(`${where}: ${message}`, { cause: error });
    case 'connection':
      return serviceError(where, error, signal);
  }
}
