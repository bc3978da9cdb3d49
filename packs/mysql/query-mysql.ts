import { isIP } from 'node:net';
import {
  type CollectContext,
  type CollectorParameters,
  type MissingConfiguration,
  missingConfiguration,
  type Outcome,
} from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import {
  addressText,
  isThisMachine,
  type ServiceAddress,
} from '@/agent/collectors/network/service-address';
import {
  notQueried,
  queryService,
  type Unavailable,
} from '@/agent/collectors/service/query-service';
import { ServiceWatch } from '@/agent/collectors/service/service-presence';
import { setParameterCommand, setSecretFix } from '@/agent/collectors/service/set-parameter-fix';
import { tlsTrustOf } from '@/agent/collectors/service/tls-trust';
import { AccessDeniedError, type Session, type SessionOptions, withSession } from './session';

/** Reads from the configured server on a new connection. */
export function queryMysql<Data>(
  context: CollectContext,
  read: (session: Session) => Promise<Data>,
  limitMs?: number,
): Promise<Outcome<Data | Unavailable>> {
  const { host, parameters } = context;
  const address = addressOf(host, parameters);
  return queryService(context, {
    watch,
    address,
    ...(limitMs && { limitMs }),
    permissionFix: 'Give the agent user access to the socket.',
    async ask(signal) {
      const options = sessionOptions(host, parameters, address);
      const { ssl, host: name = '' } = options.connection;
      if (ssl !== undefined && isIP(name) !== 0) return unproven(options.where);
      try {
        return { kind: 'data', data: await withSession({ ...options, signal }, read) };
      } catch (error) {
        if (error instanceof AccessDeniedError) return refused(error, parameters);
        throw error;
      }
    },
  });
}

export const watch = new ServiceWatch({
  pack: 'mysql',
  name: 'MariaDB or MySQL',
  programs: ['mariadbd', 'mysqld'],
});

export function addressOf(host: Host, parameters: CollectorParameters): ServiceAddress {
  const address = { host: parameters.text('host'), port: parameters.whole('port') };
  const path = parameters.text('socket');
  return path !== '' && isThisMachine(address.host) && host.exists(path) ? { path } : address;
}

function sessionOptions(
  host: Host,
  parameters: CollectorParameters,
  address: ServiceAddress,
): Omit<SessionOptions, 'signal'> {
  const login = { user: parameters.text('user'), password: parameters.text('password') };
  const where = addressText(address);
  if ('path' in address) return { where, connection: { ...login, socketPath: address.path } };
  const { host: name, port } = address;
  const connection = { ...login, host: name, port };
  const ssl = tlsTrustOf(host, parameters);
  return { where, connection: ssl === undefined ? connection : { ...connection, ssl } };
}

/** The library verifies only names, so a localhost certificate would match any address. */
function unproven(where: string): MissingConfiguration {
  return notQueried(
    `TLS requires a host name that matches the certificate, but ${where} is not a host name`,
    `To set the host name, run: ${setParameterCommand('mysql', 'host', 'db.example.org')}`,
  );
}

function refused(
  { message }: AccessDeniedError,
  parameters: CollectorParameters,
): MissingConfiguration {
  const fix =
    parameters.text('password') === ''
      ? `User ${parameters.text('user')} needs a password or socket authentication. ${setSecretFix('mysql', 'password')}`
      : `Incorrect user name or password. ${setSecretFix('mysql', 'password')}`;
  return missingConfiguration(`the server denied access: ${message.slice(0, 300)}`, fix);
}
