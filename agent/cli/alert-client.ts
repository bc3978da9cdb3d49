import { existsSync } from 'node:fs';
import type { Environment } from '@/agent/platform/env';
import { nodeIdOf } from '@/agent/uplink/server-api/node-id';
import { type CallServer, serverCall } from '@/agent/uplink/server-api/server-call';
import type { AlertMatcher } from '@/common/alerting/alert-matcher';
import type { IncidentPage, IncidentRow } from '@/common/alerting/incident';
import type { SilenceRow } from '@/common/alerting/silence-view';
import { AppError } from '@/common/base/errors';
import type { NodeMaintenance, NodeRow } from '@/common/fleet/node';
import { findCredentials } from '@/common/node/remote/credentials';
import { systemClock } from '@/common/node/system-clock';
import { nodeAlertRequest } from '@/common/protocol/node-alerts';
import type { CommandTools } from './define-command';
import type { SilenceTimes } from './silence-times';

/** A silence as specified on the command line. */
export interface SilenceRequest {
  readonly kind: 'silence' | 'maintenance';
  readonly reason: string;
  readonly durationMs: number;
  /** Name of a node, `.` for this one; undefined for every node. */
  readonly node: string | undefined;
  readonly roles: readonly string[];
  /** A group set such as `web & !db`; empty for every node. */
  readonly group: string;
  readonly checks: readonly string[];
  readonly items?: readonly string[];
  /** Default: once, starting now. */
  readonly times?: SilenceTimes;
}

/** More rows are not useful in a terminal. */
const ROWS_MAX = 2_000;

const NOW: SilenceTimes = { startsMs: undefined, recurrence: null };

/** The first incidents and the total count. */
export type Incidents = Pick<IncidentPage, 'rows' | 'total'>;

/** Alert operations, limited to the caller's permissions. */
export interface AlertClient {
  /** The client is restricted to this node. */
  readonly isOfNode: boolean;
  /** @param node a name or ID, or `.` for this one. Default: all that the caller may see. */
  incidents(node?: string): Promise<Incidents>;
  history(node?: string): Promise<Incidents>;
  silences(): Promise<readonly SilenceRow[]>;
  /** @param node its name, or `.` for this one */
  maintenance(node: string): Promise<NodeMaintenance | null>;
  silence(
    request: SilenceRequest,
  ): Promise<{ readonly id: string; readonly warnings?: readonly string[] }>;
  /** @returns the number of silences ended */
  unsilence(id: string | undefined): Promise<number>;
  /** A sentence naming who responds while the server is offline; empty if it is online. */
  serverOutage(): Promise<string>;
  /** Without a token, calls other than those in `ASKS` throw {AppError} FORBIDDEN. */
  server(): CallServer;
}

/**
 * With a token, calls the server with the token's permissions. Otherwise calls it through the local
 * agent, with a node's permissions on itself.
 */
export function openAlertClient(
  tools: Pick<CommandTools, 'environment' | 'agent' | 'agentData'>,
): AlertClient {
  const call = serverByToken(tools.environment, tools.agentData);
  const alternative = call
    ? 'For another node, use --node.'
    : 'For the fleet, run "opsbro login URL".';
  const agent: CommandTools['agent'] = () =>
    tools.agent().catch((cause: unknown) => {
      if (!AppError.is(cause) || tools.agentData !== undefined) throw cause;
      throw new AppError(cause.code, `${cause.message} ${alternative}`, { cause });
    });
  return call === undefined ? nodeClient({ agent }) : tokenClient(call, { agent });
}

function nodeClient({ agent }: Pick<CommandTools, 'agent'>): AlertClient {
  /** @throws {AppError} FORBIDDEN for another node */
  async function clientOf(node: string) {
    const client = await agent();
    const { name, hostname, nodeId } = await client.info();
    if (![name, hostname, nodeId, '.'].includes(node)) throw needsToken();
    return client;
  }

  async function rowsOf(ask: 'incidents' | 'history', node?: string): Promise<Incidents> {
    const client = await (node === undefined ? agent() : clientOf(node));
    const rows = await client.askAlerts<readonly IncidentRow[]>({ ask });
    return { rows, total: rows.length };
  }

  return {
    isOfNode: true,
    incidents: (node) => rowsOf('incidents', node),
    history: (node) => rowsOf('history', node),
    silences: async () => (await agent()).askAlerts({ ask: 'silences' }),
    async maintenance(node) {
      return (await clientOf(node)).askAlerts({ ask: 'maintenance' });
    },
    async silence({ node, roles, group, checks, items = [], times = NOW, ...request }) {
      const isLater = times.startsMs !== undefined || times.recurrence !== null;
      const isPart = roles.length + checks.length + items.length > 0 || group !== '';
      if (node === undefined || isLater || isPart) throw needsToken(SILENCE_NEEDS_TOKEN);
      return (await clientOf(node)).askAlerts({ ask: 'silence', ...request });
    },
    async unsilence(id) {
      const client = await agent();
      const { ended } = await client.askAlerts<{ ended: number }>({
        ask: 'unsilence',
        ...(id === undefined ? {} : { id }),
      });
      return ended;
    },
    async serverOutage() {
      const { uplink, alerts } = await (await agent()).info();
      const who = alerts.by === 'member' ? `this node and ${alerts.member}` : 'this node';
      if (uplink.rejection?.hasResponded)
        return `The server does not accept reports. Showing data from ${who}.`;
      if (uplink.state === 'connected' || uplink.serverUrl === null) return '';
      return `The server is unreachable. Showing data from ${who}.`;
    },
    server:
      () =>
      async <Answer>(_type: string, procedure: string, input: object) => {
        const ask = ASKS[procedure];
        if (ask === undefined) throw needsToken();
        const request = nodeAlertRequest.safeParse({ ask, ...input });
        if (!request.success) {
          throw new AppError('INVALID', request.error.issues[0]?.message ?? 'invalid value');
        }
        return (await agent()).askAlerts<Answer>(request.data);
      },
  };
}

/** Actions that a node may perform on its own alerts while its server is offline. */
const ASKS: Readonly<Record<string, 'acknowledge' | 'unacknowledge'>> = {
  'alerts.acknowledge': 'acknowledge',
  'alerts.unacknowledge': 'unacknowledge',
};

const NEEDS_TOKEN = 'This needs a server and an API token.';
const SILENCE_NEEDS_TOKEN = `${NEEDS_TOKEN} Without them, a node can only silence itself entirely, starting now.`;

function needsToken(reason = NEEDS_TOKEN): AppError {
  const help =
    'Set OPSBRO_TOKEN and OPSBRO_URL, run "opsbro login", or use "opsbro server call" on the server host.';
  return new AppError('FORBIDDEN', `${reason} ${help}`);
}

function tokenClient(call: CallServer, { agent }: Pick<CommandTools, 'agent'>): AlertClient {
  async function idOf(name: string): Promise<string> {
    return name === '.' ? (await (await agent()).info()).nodeId : nodeIdOf(name, call);
  }
  async function rowsOf(
    procedure: 'alerts.list' | 'alerts.history',
    node?: string,
  ): Promise<Incidents> {
    const query = { limit: 200, ...(node !== undefined && { nodeId: await idOf(node) }) };
    const rows: IncidentRow[] = [];
    for (let after: string | null | undefined; ;) {
      const input = after === undefined ? query : { ...query, after };
      const page = await call<IncidentPage>('query', procedure, input);
      rows.push(...page.rows);
      after = page.next;
      if (after === null || rows.length >= ROWS_MAX) return { rows, total: page.total };
    }
  }

  return {
    isOfNode: false,
    incidents: (node) => rowsOf('alerts.list', node),
    history: (node) => rowsOf('alerts.history', node),
    silences: () => call('query', 'silences.list', {}),
    async maintenance(node) {
      const input = { nodeId: await idOf(node) };
      return (await call<NodeRow>('query', 'nodes.find', input)).maintenance;
    },
    async silence({ node, roles, group, checks, items = [], times = NOW, ...request }) {
      const matcher: Partial<AlertMatcher> = {
        nodeIds: node === undefined ? [] : [await idOf(node)],
        roles: [...roles],
        group,
        checks: [...checks],
        ...(items.length > 0 && { items: [...items] }),
      };
      const { startsMs = systemClock.wallMs(), recurrence } = times;
      return call('mutation', 'silences.create', { ...request, matcher, startsMs, recurrence });
    },
    async unsilence(id) {
      if (id === undefined)
        throw new AppError('INVALID', 'Specify a silence. See "opsbro alerts silences".');
      await call('mutation', 'silences.end', { id });
      return 1;
    },
    serverOutage: async () => '',
    server: () => call,
  };
}

/**
 * @returns undefined without a token, or if `--data` selects an agent instead of the stored login
 * @throws {AppError} INVALID if the URL is missing or would expose the token
 */
function serverByToken({ remote = {} }: Environment, data?: string): CallServer | undefined {
  const usesLogin = data === undefined && existsSync(remote.loginFile ?? '');
  const credentials = remote.token !== undefined || usesLogin ? findCredentials(remote) : undefined;
  return credentials && serverCall(credentials);
}
