import { MongoClient, MongoError, MongoServerError } from 'mongodb';
import { type CollectContext, missingConfiguration } from '@/agent/collectors/define-collector';
import { findingOf } from '@/agent/collectors/findings';
import {
  addressText,
  type ServiceAddress,
  type TlsTrust,
} from '@/agent/collectors/network/service-address';
import { serviceError } from '@/agent/collectors/network/service-error';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { replicationSources } from '@/agent/collectors/service/replication-sources';
import { setSecretFix } from '@/agent/collectors/service/set-parameter-fix';
import { untilAborted } from '@/common/base/until-aborted';
import { databaseData, replicaData, serverData } from './mongodb-data';

const DATABASES_MAX = 100;

/** @throws {ServiceError} if the server does not respond */
export async function queryServer(
  address: ServiceAddress,
  tls: TlsTrust | undefined,
  context: CollectContext,
) {
  const { parameters, signal } = context;
  const where = addressText(address);
  // Anything else could add options to the connection string.
  if (!/^[\w.:[\]-]+$/.test(where))
    throw new Error('The parameter mongodb.host must be a host name or an IP address, not a URL.');
  const username = parameters.text('user');
  const client = new MongoClient(`mongodb://${where}`, {
    appName: 'opsbro',
    // Never contact the other members of a replica set.
    directConnection: true,
    serverMonitoringMode: 'poll',
    maxPoolSize: 1,
    connectTimeoutMS: 4_000,
    socketTimeoutMS: 4_000,
    serverSelectionTimeoutMS: 4_000,
    ...(tls && { tls: true, ...tls }),
    ...(username !== '' && {
      auth: { username, password: parameters.text('password') },
      authSource: parameters.text('auth_database'),
    }),
  });
  // The driver would otherwise retry a refused connection until the timeout.
  const failed = new Promise<never>((_, reject) =>
    client.once('serverHeartbeatFailed', ({ failure }) => reject(failure)),
  );
  try {
    const status = await untilAborted(Promise.race([readStatus(client, context), failed]), signal);
    // dbStats is slow with many collections, which must not count as an outage.
    const dbstats = await untilAborted(readDatabases(client), timeLimit(signal, 2_000)).catch(
      () => undefined,
    );
    return { kind: 'data', data: { available: 1, ...status, dbstats } } as const;
  } catch (error) {
    if (hasCode(error, 'Unauthorized', 'AuthenticationFailed'))
      return missingConfiguration(
        `MongoDB denied access: ${error.codeName}`,
        `Set the user parameter to a user with the clusterMonitor role. The password is also required. ${setSecretFix('mongodb', 'password')}`,
      );
    throw serviceError(where, error instanceof MongoError ? (error.cause ?? error) : error, signal);
  } finally {
    client.close().catch(() => undefined);
  }
}

async function readStatus(client: MongoClient, { rate, memory }: CollectContext) {
  await client.connect();
  const admin = client.db('admin');
  const status = await admin.command({ serverStatus: 1, metrics: 0, locks: 0, tcmalloc: 0 });
  const setName: unknown = status.repl?.setName;
  const text = setName ? `replica set ${setName}` : 'a replica set';
  const sources = status.repl ? [{ name: 'replica set', text, is_running: Boolean(setName) }] : [];
  const data = {
    ...serverData(status, rate),
    replication_sources: replicationSources(memory, 'mongodb', sources),
  };
  if (status.repl === undefined) return data;
  try {
    return { ...data, ...replicaData(await admin.command({ replSetGetStatus: 1 })) };
  } catch (error) {
    if (!hasCode(error, 'NotYetInitialized', 'InvalidReplicaSetConfig')) throw error;
    const failures = [error.message];
    return {
      ...data,
      replica_members: [findingOf('replica set', '', { failures })],
      replica_failures: failures,
      replica_warnings: [],
    };
  }
}

async function readDatabases(client: MongoClient) {
  const { databases } = await client.db().admin().listDatabases({ nameOnly: true });
  const sizes = new Map<string, ReturnType<typeof databaseData>>();
  for (const { name } of databases.slice(0, DATABASES_MAX))
    sizes.set(name, databaseData(await client.db(name).command({ dbStats: 1, maxTimeMS: 2_000 })));
  return Object.fromEntries(sizes);
}

function hasCode(error: unknown, ...names: string[]): error is MongoServerError {
  return error instanceof MongoServerError && names.includes(error.codeName ?? '');
}
