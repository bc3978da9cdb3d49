import type { CallServer } from '@/agent/uplink/server-api/server-call';
import type { IncidentRow } from '@/common/alerting/incident';
import { AppError, messageOf } from '@/common/base/errors';
import type { LocalApi } from '../local/local-api';
import { acknowledgeAlert, openAlerts, silenceNode } from './alert-commands';
import { membersNamed } from './name-lookup';

/** The agent operations that the bot uses. */
export type SlackSource = Pick<
  LocalApi,
  'info' | 'members' | 'checks' | 'check' | 'runCheck' | 'askAlerts'
>;

/** The sender and their permissions. */
export interface SlackPerson {
  readonly id: string;
  readonly mayOrder: boolean;
}

interface Asked {
  readonly agent: SlackSource;
  readonly by: SlackPerson;
  /** Undefined without a server API token. */
  readonly server: CallServer | undefined;
}

interface Order {
  readonly form: string;
  readonly help: string;
  /** The command changes state and needs authorisation. */
  readonly isOrder?: boolean;
  answer(words: string, asked: Asked): Promise<string> | string;
}

const COMMANDS: Readonly<Record<string, Order>> = {
  members: {
    form: 'members [GROUP]',
    help: 'list cluster members',
    answer(group, { agent }) {
      const found = agent
        .members()
        .filter(({ metadata }) => group === '' || metadata.groups.includes(group));
      const lines = found.map(
        ({ metadata, state }) => `${metadata.name}: ${state}, zone ${metadata.zone}`,
      );
      return lines.join('\n') || `No members in group ${group}.`;
    },
  },
  state: {
    form: 'state [CHECK]',
    help: 'show failing checks on this host, or one check',
    answer(name, { agent }) {
      if (name !== '') return checkLine(agent.check(name));
      const checks = agent.checks().filter(({ applies }) => applies);
      const wrong = checks.filter(({ state }) => state !== 'ok' && state !== 'pending');
      if (wrong.length > 0) return wrong.map(checkLine).join('\n');
      return `All ${checks.length} checks on ${agent.info().name} are OK.`;
    },
  },
  alerts: {
    form: 'alerts',
    help: 'list open alerts (all nodes with a server token, otherwise this host)',
    async answer(_, { agent, server }) {
      if (server !== undefined) return openAlerts(server);
      const rows = (await agent.askAlerts({ ask: 'incidents' })) as readonly IncidentRow[];
      return rows.map(({ id, title }) => `#${id} ${title}`).join('\n') || 'No open alerts.';
    },
  },
  ack: {
    form: 'ack NUMBER [COMMENT]',
    help: 'acknowledge an alert',
    isOrder: true,
    answer: (words, asked) => acknowledgeAlert(words, asked.by.id, serverOf(asked)),
  },
  silence: {
    form: 'silence NODE 30m REASON',
    help: 'silence a node',
    isOrder: true,
    answer: (words, asked) => silenceNode(words, asked.by.id, serverOf(asked)),
  },
  run: {
    form: 'run CHECK',
    help: 'run a check on this host now',
    isOrder: true,
    answer: async (name, { agent }) => checkLine(await agent.runCheck(name)),
  },
};

const LENGTH_MAX = 3_000;

/** Responds to a command, or resolves a name such as `redis.group.paris.opsbro`. */
export async function replyToUser(text: string, asked: Asked): Promise<string> {
  const [word = '', ...rest] = text.trim().split(/\s+/);
  try {
    return shortened(await answerTo(word, rest.join(' '), asked));
  } catch (error) {
    return shortened(messageOf(error));
  }
}

function answerTo(word: string, rest: string, asked: Asked) {
  const { agent, by } = asked;
  const name = word.toLowerCase();
  if (name.replace(/\.$/, '').endsWith('.opsbro')) return addressesOf(name, agent);
  const order = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
  if (order === undefined) return helpText(agent);
  if (order.isOrder && !by.mayOrder) {
    return 'You have read-only access: you are not listed in slack.people in agent.yaml.';
  }
  return order.answer(rest, asked);
}

function serverOf({ server }: Asked): CallServer {
  if (server !== undefined) return server;
  const help = 'No server token. Set slack.serverToken in agent.yaml.';
  throw new AppError('FORBIDDEN', help);
}

function addressesOf(name: string, agent: SlackSource): string {
  const found = membersNamed(name, agent.members());
  if (found === undefined) {
    return 'Expected GROUP.group.ZONE.opsbro or NODE.name.ZONE.opsbro, with or without the zone.';
  }
  return (
    found.map((one) => `${one.address} ${one.name}`).join('\n') || `No member matches ${name}.`
  );
}

function helpText(agent: SlackSource): string {
  const lines = Object.values(COMMANDS).map(({ form, help }) => `${form}: ${help}`);
  const names = 'redis.group.paris.opsbro, web-1.name.opsbro: addresses';
  return [`OpsBro agent on ${agent.info().name}. Commands:`, ...lines, names].join('\n');
}

function checkLine({ id, state, output }: ReturnType<SlackSource['check']>): string {
  return `${id}: ${state}${output === '' ? '' : `, ${output.split('\n', 1)[0]}`}`;
}

function shortened(text: string): string {
  return text.length <= LENGTH_MAX ? text : `${text.slice(0, LENGTH_MAX - 1)}…`;
}
