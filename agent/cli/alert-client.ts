import type { Environment } from '@/agent/platform/env';
import { nodeIdOf } from '@/agent/uplink/server-api/node-id';
import { type CallServer, serverCall } from '@/agent/uplink/server-api/server-call';
import type { AlertMatcher } from '@/common/alerting/alert-matcher';
import type { IncidentPage, IncidentRow } from '@/common/alerting/incident';
import type { SilenceRow } from '@/common/alerting/silence-view';
import { AppError } from '@/common/base/errors';
import type { NodeMaintenance, NodeRow } from '@/common/fleet/node';
import { systemClock } from '@/common/node/system-clock';
import { nodeAlertRequest } from '@/common/protocol/node-alerts';
import type { CommandTools } from './define-command';
import type { SilenceTimes } from './silence-times';

/** A silence as the command line says it. */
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
  /** From now on, once, by default. */
  readonly times?: SilenceTimes;
}

/** Nobody reads more of them in a terminal. */
const ROWS_MAX = 2_000;

const NOW: SilenceTimes = { startsMs: undefined, recurrence: null };

/** The first of them, and how many there are. */
export type Incidents = Pick<IncidentPage, 'rows' | 'total'>;

/** Alert operations, limited to the caller's permissions. */
export interface AlertClient {
  /** Nothing but this node is seen through it. */
  readonly isOfNode: boolean;
  incidents(): Promise<Incidents>;
  history(): Promise<Incidents>;
  silences(): Promise<readonly SilenceRow[]>;
  /** @param node its name, or `.` for this one */
  maintenance(node: string): Promise<NodeMaintenance | null>;
  silence(wish: SilenceRequest): Promise<{ readonly id: string }>;
  /** @returns how many were ended */
  unsilence(id: string | undefined): Promise<number>;
  /** Who answers in its place while the server is away, in a sentence; empty when it is not. */
  serverAway(): Promise<string>;
  /** Without a token it takes what `ASKS` has, and else throws {AppError} FORBIDDEN. */
  server(): CallServer;
}

/**
 * With a token the server is asked, with the rights of that; without one the agent of this machine
 * is, and through it the server, with the rights that a node has about itself.
 */
export function openAlertClient(tools: Pick<CommandTools, 'environment' | 'agent'>): AlertClient {
  const call = serverByToken(tools.environment);
  return call === undefined ? nodeClient(tools) : tokenClient(call, tools);
}

function nodeClient({ agent }: Pick<CommandTools, 'agent'>): AlertClient {
  /** @throws {AppError} FORBIDDEN for another node */
  async function clientOf(node: string) {
    const client = await agent();
    const { name, hostname } = await client.info();
    if (![name, hostname, '.'].includes(node)) throw needsToken();
    return client;
  }

  async function rowsOf(ask: 'incidents' | 'history'): Promise<Incidents> {
    const rows = await (await agent()).askAlerts<readonly IncidentRow[]>({ ask });
    return { rows, total: rows.length };
  }

  return {
    isOfNode: true,
    incidents: () => rowsOf('incidents'),
    history: () => rowsOf('history'),
    silences: async () => (await agent()).askAlerts({ ask: 'silences' }),
    async maintenance(node) {
      return (await clientOf(node)).askAlerts({ ask: 'maintenance' });
    },
    async silence({ node, roles, group, checks, times = NOW, ...wish }) {
      const isLater = times.startsMs !== undefined || times.recurrence !== null;
      const isPart = roles.length + checks.length > 0 || group !== '';
      if (node === undefined || isLater || isPart) throw needsToken();
      return (await clientOf(node)).askAlerts({ ask: 'silence', ...wish });
    },
    async unsilence(id) {
      const client = await agent();
      const { ended } = await client.askAlerts<{ ended: number }>({
        ask: 'unsilence',
        ...(id === undefined ? {} : { id }),
      });
      return ended;
    },
    async serverAway() {
      const { uplink, alerts } = await (await agent()).info();
      if (uplink.state === 'connected' || uplink.serverUrl === null) return '';
      const who = alerts.by === 'member' ? `this node and ${alerts.member}` : 'this node';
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

/** What a node may have done of itself while its server is away. */
const ASKS: Readonly<Record<string, 'acknowledge' | 'unacknowledge'>> = {
  'alerts.acknowledge': 'acknowledge',
  'alerts.unacknowledge': 'unacknowledge',
};

function needsToken(): AppError {
  const help =
    'Without a token, a node can only silence itself entirely, starting now. Set OPSBRO_TOKEN and OPSBRO_URL, or use "opsbro server call" on the server host.';
  return new AppError('FORBIDDEN', help);
}

function tokenClient(call: CallServer, { agent }: Pick<CommandTools, 'agent'>): AlertClient {
  async function idOf(name: string): Promise<string> {
    return name === '.' ? (await (await agent()).info()).nodeId : nodeIdOf(name, call);
  }
  async function rowsOf(procedure: 'alerts.list' | 'alerts.history'): Promise<Incidents> {
    const rows: IncidentRow[] = [];
    for (let after: string | null | undefined; ; ) {
      const input = after === undefined ? { limit: 200 } : { limit: 200, after };
      const page = await call<IncidentPage>('query', procedure, input);
      rows.push(...page.rows);
      after = page.next;
      if (after === null || rows.length >= ROWS_MAX) return { rows, total: page.total };
    }
  }

  return {
    isOfNode: false,
    incidents: () => rowsOf('alerts.list'),
    history: () => rowsOf('alerts.history'),
    silences: () => call('query', 'silences.list', {}),
    async maintenance(node) {
      const input = { nodeId: await idOf(node) };
      return (await call<NodeRow>('query', 'nodes.find', input)).maintenance;
    },
    async silence({ node, roles, group, checks, times = NOW, ...wish }) {
      const matcher: Partial<AlertMatcher> = {
        nodeIds: node === undefined ? [] : [await idOf(node)],
        roles: [...roles],
        group,
        checks: [...checks],
      };
      const { startsMs = systemClock.wallMs(), recurrence } = times;
      return call('mutation', 'silences.create', { ...wish, matcher, startsMs, recurrence });
    },
    async unsilence(id) {
      if (id === undefined)
        throw new AppError('INVALID', 'Specify a silence. See "opsbro alerts silences".');
      await call('mutation', 'silences.end', { id });
      return 1;
    },
    serverAway: async () => '',
    server: () => call,
  };
}

/**
 * With the token of `OPSBRO_TOKEN` at the address of `OPSBRO_URL`; both are read from the environment
 * alone, since every user of a machine may read command lines.
 * @returns nothing where there is no token
 * @throws {AppError} INVALID for a token without an address, or with one where others may read it
 */
function serverByToken({ opsbro }: Environment): CallServer | undefined {
  const { TOKEN: token, URL: url } = opsbro;
  if (token === undefined) return undefined;
  if (url === undefined || !/^https?:\/\//.test(url) || !URL.canParse(url)) {
    throw new AppError('INVALID', 'Set OPSBRO_URL to the server address when using a token.');
  }
  return serverCall(url, token);
}
