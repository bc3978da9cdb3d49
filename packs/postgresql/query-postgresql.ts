import {
  type CollectContext,
  missingConfiguration,
  type Outcome,
} from '@/agent/collectors/define-collector';
import { queryService, type Unavailable } from '@/agent/collectors/service/query-service';
import { isRemote } from '@/agent/collectors/service/service-presence';
import { setSecretFix } from '@/agent/collectors/service/set-parameter-fix';
import { forgetDroppedCluster } from './cluster-memory';
import { AccessDeniedError, addressOf, queryRows, roleOf, watch } from './session';

type Row = Readonly<Record<string, unknown>>;

/** Runs one statement on this host's server. */
export function queryPostgresql<Data>(
  { host, parameters, memory, signal }: CollectContext,
  statement: string,
  dataOf: (rows: readonly Row[], latencyMs: number) => Data,
): Promise<Outcome<Data | Unavailable>> {
  const address = addressOf(host, parameters);
  if (!('path' in address) && !isRemote(address))
    forgetDroppedCluster({ host, parameters, memory });
  const role = roleOf(host, parameters);
  const make = `sudo -u postgres createuser --role=pg_monitor ${role}`;
  return queryService(
    { host, parameters, memory, signal },
    {
      watch,
      address,
      permissionFix: 'Give the agent user access to the socket.',
      async ask(limit) {
        const begunMs = host.nowMs();
        try {
          const rows = await queryRows({ host, parameters, signal: limit }, statement);
          return { kind: 'data', data: dataOf(rows, host.nowMs() - begunMs) };
        } catch (error) {
          if (!(error instanceof AccessDeniedError)) throw error;
          const password = `The role may require a password. ${setSecretFix('postgresql', 'password')}`;
          return missingConfiguration(
            `PostgreSQL denied access: ${error.message.slice(0, 300)}`,
            `Create the role with: ${make}. ${password}`,
          );
        }
      },
    },
  );
}
