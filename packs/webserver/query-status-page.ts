import {
  type CollectContext,
  missingConfiguration,
  type Outcome,
} from '@/agent/collectors/define-collector';
import { exchange } from '@/agent/collectors/network/exchange';
import { addressText, type ServiceAddress } from '@/agent/collectors/network/service-address';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import {
  queryService,
  type ServiceQuery,
  type Unavailable,
} from '@/agent/collectors/service/query-service';
import { recallService } from '@/agent/collectors/service/service-memory';
import { isRemote } from '@/agent/collectors/service/service-presence';
import { setParameterCommand } from '@/agent/collectors/service/set-parameter-fix';
import { listeningPorts } from '../linux/sockets/listening';
import { configOf, type WebServer } from './servers';

/** Queries a status page, whose port the web server may not use or another program may hold. */
export async function queryStatusPage<Data>(
  context: CollectContext,
  server: WebServer,
  { address, ask }: Pick<ServiceQuery<Data>, 'address' | 'ask'>,
): Promise<Outcome<Data | (Unavailable & { readonly reason_code?: string })>> {
  const { watch, name, pack } = server;
  const isLocal = context.host.platform === 'linux' && !isRemote(address);
  const where = addressText(address);
  let hasTimedOut = false;
  const found = await queryService(context, {
    watch,
    address,
    permissionFix: 'Allow the agent to connect.',
    async ask(signal) {
      const outcome = await ask(signal, address).catch(async (error: unknown) => {
        const kind = error instanceof ServiceError ? error.kind : undefined;
        const fix = `Metrics need the URL of its status page. To set it, run: ${setParameterCommand(pack, 'url', 'http://…')}`;
        if (kind === 'silent' && (await wasProxied(context, server, address)))
          return missingConfiguration(
            `${name} responds on ${where}, but its status URL does not`,
            fix,
          );
        hasTimedOut = kind === 'silent';
        if (!isLocal || kind !== 'absent' || !(await listensElsewhere(context, server, where)))
          throw error;
        return missingConfiguration(`${name} does not listen on ${where}`, fix);
      });
      if (outcome.kind === 'data' || !isLocal || watch.runsNow(context.host)) return outcome;
      throw new ServiceError(
        'absent',
        `it is not running, and another program responds on ${where}`,
      );
    },
  });
  if (!hasTimedOut || found.kind !== 'data') return found;
  return { ...found, data: { ...found.data, reason_code: 'timeout' } };
}

/** Whether the default address is unused by design, as on a server for HTTPS only. */
async function listensElsewhere(
  context: CollectContext,
  server: WebServer,
  where: string,
): Promise<boolean> {
  const parameters = context.agent.parametersOf('webserver');
  if (parameters === undefined || !server.watch.runsOnHost(context.host)) return false;
  const isElsewhere = async (): Promise<boolean> => {
    const config = await configOf(server, { ...context, parameters }).catch(() => undefined);
    if (config === undefined || config.listeners.map(addressText).includes(where)) return false;
    const open = await listeningPorts(context.host);
    return config.listeners.some(({ port }) => open.has(port));
  };
  if (await isElsewhere()) return true;
  // A configuration from before a reload stays cached for as long as an alert needs.
  server.cache(context.host).untilMs = 0;
  return isElsewhere();
}

/**
 * Without a status page, its URL may lead to a frozen backend. A web server responds to
 * `OPTIONS *` itself.
 */
async function wasProxied(
  { memory, signal }: CollectContext,
  { pack }: WebServer,
  to: ServiceAddress,
): Promise<boolean> {
  if (recallService(memory, pack)?.hadMetrics) return false;
  const response = await exchange({
    to,
    request: 'OPTIONS * HTTP/1.0\r\n\r\n',
    isWhole: (answer) => answer.length > 0,
    signal: timeLimit(signal, 1_000),
  }).catch(() => undefined);
  return response !== undefined;
}
