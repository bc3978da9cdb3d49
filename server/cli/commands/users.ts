import { z } from 'zod';
import { hasExpired, type UserRow } from '@/common/admin/account';
import { ROLES } from '@/common/admin/user';
import { parseDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { readTime } from '@/common/base/read-time';
import { localTimeZone } from '@/common/base/time-zone';
import type { ConsoleClient } from '@/server/api/console/console-client';
import { utcText } from '@/server/platform/utc-text';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, defineCommand, type JsonOption } from '../define-command';
import { SERVER_OPTIONS, text } from '../options';

type Options = LocationOptions & JsonOption;

const EXPIRY_FORMS = 'a duration such as 30d, a local time such as "2027-03-31 18:00", or never';

export const USER_COMMANDS = [
  defineCommand({
    path: 'users list',
    summary: 'List the accounts.',
    options: SERVER_OPTIONS,
    arguments: {},
    run: (given) => list(given, given.options),
  }),
  defineCommand({
    path: 'users invite',
    summary: 'Create an account and print its invitation link.',
    options: {
      ...SERVER_OPTIONS,
      name: text('name', 'Display name. Default: the address before the @.').optional(),
      role: z.enum(ROLES).default('viewer').describe('User role. Default: viewer.'),
      expires: text('when', `When the account expires: ${EXPIRY_FORMS}.`).default('never'),
    },
    arguments: { email: z.string().describe('Email address of the account.') },
    async run({ options, arguments: { email }, ...tools }) {
      const { name = email.replace(/@.*/, ''), role } = options;
      const expiresMs = readExpiry(options.expires, tools.clock.wallMs());
      const { api } = tools.client(options);
      const made = await api.users.invite.mutate({ name, email, role, expiresMs });
      if (options.json) return tools.out.json(made);
      tools.out.line(made.link);
    },
  }),
  defineCommand({
    path: 'users set-expiry',
    summary: 'Set or remove the time at which an account expires.',
    options: SERVER_OPTIONS,
    arguments: {
      email: z.string().describe('Email address of the account.'),
      when: z.string().describe(`The expiry: ${EXPIRY_FORMS}.`),
    },
    async run({ options, arguments: { email, when }, ...tools }) {
      const expiresMs = readExpiry(when, tools.clock.wallMs());
      const { api } = tools.client(options);
      const { id: userId, role, grants, disabled } = await findUser(api, email);
      await api.users.edit.mutate({ userId, role, grants: [...grants], disabled, expiresMs });
      if (options.json) return tools.out.json({ email, expiresMs });
      const expiry = expiresMs === null ? 'does not expire' : `expires at ${utcText(expiresMs)}`;
      tools.out.line(`The account ${email} ${expiry}.`);
    },
  }),
  defineCommand({
    path: 'users reset-link',
    summary: 'Print a password reset link.',
    options: SERVER_OPTIONS,
    arguments: { email: z.string().describe('Email address of the account.') },
    async run({ options, arguments: { email }, ...tools }) {
      const { api } = tools.client(options);
      const userId = await userIdOf(api, email);
      const { link, expiresMs } = await api.users.resetLink.mutate({ userId });
      if (options.json) return tools.out.json({ link, expiresMs });
      tools.out.line(link);
    },
  }),
  defineCommand({
    path: 'users unlock',
    summary: 'Unlock an account after failed sign-ins.',
    options: SERVER_OPTIONS,
    arguments: { email: z.string().describe('Email address of the account.') },
    async run({ options, arguments: { email }, ...tools }) {
      const { api } = tools.client(options);
      await api.users.unlock.mutate({ userId: await userIdOf(api, email) });
      if (options.json) return tools.out.json({ email });
      tools.out.line(`Unlocked ${email}.`);
    },
  }),
];

async function list(tools: CliTools, options: Options): Promise<void> {
  const users = await tools.client(options).api.users.list.query();
  if (options.json) return tools.out.json(users);
  tools.out.table(
    ['name', 'email', 'role', 'state', 'expires'],
    users.map((user) => [
      user.name,
      user.email,
      user.role,
      stateOf(user, tools.clock.wallMs()),
      user.expiresMs ? utcText(user.expiresMs) : 'never',
    ]),
  );
}

function stateOf(user: UserRow, nowMs: number): string {
  if (user.disabled) return 'disabled';
  return hasExpired(user, nowMs) ? 'expired' : 'active';
}

/** @throws {AppError} INVALID */
function readExpiry(when: string, nowMs: number): number | null {
  if (when === 'never') return null;
  const durationMs = parseDuration(when);
  if (durationMs !== undefined) return Math.round(nowMs + durationMs);
  const { atMs, problem } = readTime(when, localTimeZone());
  if (problem === undefined) return atMs;
  throw new AppError('INVALID', `Invalid expiry "${when}": ${problem}. Use ${EXPIRY_FORMS}.`);
}

export async function userIdOf(api: ConsoleClient['api'], email: string): Promise<string> {
  return (await findUser(api, email)).id;
}

async function findUser(api: ConsoleClient['api'], email: string): Promise<UserRow> {
  const users = await api.users.list.query();
  const found = users.find((user) => user.email.toLowerCase() === email.toLowerCase());
  if (found !== undefined) return found;
  throw new AppError('NOT_FOUND', `User ${email} not found; see "opsbro server users list".`);
}
