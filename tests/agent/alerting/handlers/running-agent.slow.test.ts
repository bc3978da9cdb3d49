import type { ChildProcess } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { SlackApi } from '../../../support/slack-api';
import { BuiltAgent } from '../../cli/built-agent';

const PATIENCE = { timeout: 60_000, interval: 100 };
/** A random loopback address, so that agents of other tests do not discover it. */
const HOST = `127.${randomInt(1, 255)}.${randomInt(1, 255)}.${randomInt(1, 255)}`;
const EASY = ['--gossip-profile', 'local', '--gossip-listen', HOST];

const built = new BuiltAgent();
const greeting = join(built.directory, 'greeting');
const notes = join(built.directory, 'notes');
let slack: SlackApi;
let neighbour: ChildProcess;

/** Writes one line per agent event. */
const NOTE = `import { appendFileSync } from 'node:fs';
const lineOf = {
  check: ({ check, before }) => check.id + ' ' + before + ' > ' + check.state,
  group: ({ change }) => change.group + ' ' + change.change,
  compliance: ({ rules, before }) => rules.id + ' ' + before + ' > ' + rules.state,
  node: ({ change }) => change.name + ' ' + change.change,
};
export default {
  name: 'note',
  summary: 'Writes down what happens.',
  on: ['check', 'group', 'compliance', 'node'],
  handle: async (happening, { node }) => {
    const line = node.name + ': ' + happening.on + ' ' + lineOf[happening.on](happening);
    appendFileSync(${JSON.stringify(notes)}, line + '\\n');
    return line;
  },
};
`;

beforeAll(async () => {
  slack = await SlackApi.start();
  built.build().check('backup', 'summary: The backup\npassive: true\nattempts: 1\n');
  built.check('handlers', readFileSync('packs/system/checks/handlers.yaml', 'utf8'));
  const rule = `file-line: {file: ${greeting}, line: hello, match: "^"}`;
  const rules = `summary: People are greeted.\ninterval: 1h\nrules:\n  - ${rule}\n`;
  built.definition('compliance', 'greeting', rules);
  writeFileSync(greeting, 'hello\n');
  const handlers = join(built.packs, 'test/handlers');
  mkdirSync(handlers);
  writeFileSync(join(handlers, 'note.mjs'), NOTE);
  writeFileSync(join(handlers, 'pager.mjs'), PAGER);
  const { url: api, appToken, botToken } = slack;
  mkdirSync(built.data, { recursive: true });
  writeFileSync(
    join(built.data, 'agent.yaml'),
    `slack: ${JSON.stringify({ api, appToken, botToken })}\n`,
  );
  await built.start('--name', 'web-1', ...EASY);
  const { body } = await built.call('GET', '/v1/cluster');
  const seeds = ['--gossip-seeds', (body as { address: string }).address];
  // Without the pack, so that only one agent writes.
  neighbour = await built.startAt(
    join(built.directory, 'web-2'),
    '--name',
    'web-2',
    ...EASY,
    ...seeds,
  );
}, 180_000);
afterAll(async () => {
  built.end();
  await slack[Symbol.asyncDispose]();
});

/** A handler that fails. */
const PAGER = `export default {
  name: 'pager',
  summary: 'Calls somebody.',
  on: ['group'],
  handle: async () => {
    throw new Error('the modem does not answer');
  },
};
`;

/** Events received by the first agent's handler. */
function noted(): readonly string[] {
  const lines = existsSync(notes) ? readFileSync(notes, 'utf8').split('\n') : [];
  return lines.filter((line) => line.startsWith('web-1: ')).map((line) => line.slice(7));
}

const until = (line: string) => expect.poll(noted, PATIENCE).toContain(line);

test('a running agent passes check, group, rule and member events to a handler', async () => {
  const result = JSON.stringify({ state: 'critical', output: 'no space left' });
  await built.call('POST', '/v1/checks/test.backup/result', result);
  await until('check test.backup pending > critical');

  await built.call('PUT', '/v1/groups/shop');
  await until('group shop added');

  await built.on('compliance', 'launch', 'greeting');
  writeFileSync(greeting, 'bye\n');
  await built.on('compliance', 'launch', 'greeting');
  await until('compliance test.greeting compliant > drifted');

  await until('node web-2 joined');
  neighbour.kill('SIGKILL');
  await until('node web-2 died');
}, 120_000);

test('a failing handler is reported as a check of the node', async () => {
  await built.call('PUT', '/v1/groups/night');
  await until('group night added');
  const look = async () => (await built.call('POST', '/v1/checks/test.handlers/run')).body;
  await expect.poll(look, PATIENCE).toMatchObject({
    state: 'warning',
    output: 'handler test.pager failed: the modem does not answer',
  });
}, 90_000);

test('agent.yaml alone enables the Slack bot', async () => {
  await expect.poll(() => slack.connections, PATIENCE).toBe(1);
  slack.direct('U0ANYBODY', 'members');
  await expect.poll(() => JSON.stringify(slack.written), PATIENCE).toContain('web-1');
});
