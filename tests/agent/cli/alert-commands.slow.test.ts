import { afterAll, beforeAll, expect, test } from 'vitest';
import type { IncidentRow } from '@/common/alerting/incident';
import { AlertReceiver } from '../../server/alerting/alert-receiver';
import { addNodes } from '../../server/fleet/nodes/fleet';
import { apiToken } from '../../support/api-token';
import { admin, startTestServer, type TestServer } from '../../support/test-server';
import { AgentWithCli } from './agent-with-cli';
import type { Ended } from './built-agent';

const SCOPES = ['*:read', 'alerts:write', 'silences:write', 'channels:write'];

let built: AgentWithCli;
let server: TestServer;
let receiver: AlertReceiver;
let token: string;
beforeAll(async () => {
  [server, receiver] = await Promise.all([startTestServer(), AlertReceiver.start()]);
  built = new AgentWithCli().build();
  token = await apiToken(server, SCOPES);
  await addNodes(server, [{ id: 'web-1' }, { id: 'web-10' }], Date.now());
}, 180_000);
afterAll(async () => {
  built.end();
  await Promise.all([server, receiver].map((one) => one[Symbol.asyncDispose]()));
});

/** Runs `opsbro alerts …` with a token. */
function alerts(...words: string[]): Promise<Ended> {
  return built.run(['alerts', ...words], {
    OPSBRO_DATA: built.data,
    OPSBRO_URL: server.url,
    OPSBRO_TOKEN: token,
  });
}

function fire(status: 'firing' | 'resolved') {
  const labels = { alertname: 'DiskFull', severity: 'critical' };
  const alert = { status, labels, annotations: {}, startsAt: '', fingerprint: 'f1' };
  return server.as(admin).alertmanager.receive({ alerts: [alert] });
}

async function open(): Promise<readonly IncidentRow[]> {
  return (await server.as(admin).alerts.list({})).rows;
}

test('an alert is listed, acknowledged, unacknowledged and moved to history once resolved', async () => {
  expect(await alerts('list')).toEqual({ code: 0, stdout: 'No open alerts.\n', stderr: '' });
  await fire('firing');
  await expect.poll(open).toHaveLength(1);
  const variables = { OPSBRO_URL: server.url, OPSBRO_TOKEN: token };
  expect((await built.runProcess(['alerts', 'list'], variables)).code).toBe(2);
  const [{ id } = { id: '' }] = await open();
  expect(await alerts('list', '--node', 'web-1')).toMatchObject({ code: 0, stderr: '' });
  for (const command of ['list', 'history'])
    expect(await alerts(command, '--node', 'web-9')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('web-9 not found'),
    });
  expect(await alerts('note', id, 'ask', 'Bo')).toMatchObject({ code: 0 });
  expect(await alerts('ack', id, '--for', '2h', 'making', 'room')).toMatchObject({ code: 0 });
  const shown = await alerts('show', id);
  expect(shown).toMatchObject({ code: 0, stderr: '' });
  expect(shown.stdout).toMatch(/DiskFull.*\ncritical for .*; acknowledged by Ada\n.*Ada: ask Bo/s);
  const ack = { by: admin.name, comment: 'making room', untilMs: expect.any(Number) };
  expect((await open())[0]?.ack).toMatchObject(ack);
  expect(await alerts('unack', id)).toMatchObject({ code: 0 });
  expect((await open())[0]?.ack).toBeNull();
  await fire('resolved');
  await expect.poll(open).toEqual([]);
  expect((await alerts('history')).stdout).toContain('DiskFull');
});

function reportCheck(check: string) {
  return server.database.prisma.nodeCheck.create({
    data: {
      ...{ nodeId: 'web-1', check, pack: check.split('.')[0], applies: true },
      ...{ state: 'ok', rank: 5, since: new Date(), reason: '', output: '' },
      ...{ isFlapping: false, changePercent: 0, epoch: 'a', sequence: 1n },
    },
  });
}

test('a node is silenced by name and unsilenced', async () => {
  // Until a node reports a check, no name is known to be wrong.
  await reportCheck('linux.cpu');
  const made = await alerts('silence', '--node', 'web-1', '--check', 'own.*', '--json', 'new disk');
  expect(made).toMatchObject({ code: 0, stderr: '' });
  const { id, warnings } = JSON.parse(made.stdout);
  expect(warnings).toEqual(['Check own.* not found.']);
  const [silence] = JSON.parse((await alerts('silences', '--json')).stdout);
  expect(silence).toMatchObject({ id, reason: 'new disk', nodeNames: ['web-1'] });
  expect(await alerts('unsilence', id)).toMatchObject({ code: 0 });
  expect((await alerts('silences')).stdout).toBe('No active or scheduled silences.\n');
});

test.each([
  'monitors.shop',
  'monitors.*',
  'server.backup',
  'server.*',
  'channels.phone',
  'packs.rollback',
  'packs.*',
  'patch.*',
  'channels.*',
  'patch.run-7',
])('the silence of %s is not limited to this node', async (check) => {
  const made = await alerts('silence', '--check', check, 'deployment');
  expect(made.stdout).toContain(`Silenced ${check} for 1 h`);
  const [silence] = await server.as(admin).silences.list({});
  expect(silence?.matcher).toMatchObject({ checks: [check], nodeIds: [] });
  await server.as(admin).silences.end({ id: silence?.id ?? '' });
});

test.each(['monitors.own', 'server.backup-age'])(
  'a custom check named %s is not silenced on other nodes',
  async (check) => {
    const { nodeCheck } = server.database.prisma;
    await reportCheck(check);
    const made = await alerts('silence', '--check', check, 'deployment');
    await nodeCheck.deleteMany({ where: { check } });
    // The default is still this node, which has no agent.
    expect(made.stderr).toMatch(/agent/);
    expect(await server.as(admin).silences.list({})).toEqual([]);
  },
);

test('a whole group is silenced', async () => {
  const made = await alerts('silence', '--group', 'web & !db', '--for', '30m', 'new switch');
  expect(made.stdout).toMatch(/^Silenced nodes in web & !db for 30 min/);
  expect(made.stderr).toContain('Warning: No node is in web & !db.');
  const [silence] = await server.as(admin).silences.list({});
  expect(silence?.matcher).toMatchObject({ group: 'web & !db', nodeIds: [] });
  await server.as(admin).silences.end({ id: silence?.id ?? '' });
});

test('a silence can start later and recur in a time zone', async () => {
  const times = ['--from', '2031-03-29 22:00', '--repeat', 'weekly', '--time-zone', 'Europe/Paris'];
  const made = await alerts('silence', '--node', 'web-1', '--for', '8h', ...times, 'backups');
  expect(made).toMatchObject({ code: 0, stderr: '' });
  expect(made.stdout).toMatch(
    /for 8 h from 2031-03-29 22:00:00 (CET|GMT\+1), repeating weekly in Europe\/Paris/,
  );
  const [silence] = await server.as(admin).silences.list({});
  expect(silence).toMatchObject({
    startsMs: Date.UTC(2031, 2, 29, 21),
    recurrence: { rule: 'FREQ=WEEKLY', timeZone: 'Europe/Paris' },
  });
  await server.as(admin).silences.end({ id: silence?.id ?? '' });
});

test('one command puts a node into maintenance', async () => {
  const made = await alerts(
    'silence',
    '--node',
    'web-1',
    '--for',
    '30m',
    '--json',
    '--',
    'upgrade',
  );
  const standing = () => alerts('maintenance', '--node', 'web-1');
  expect(await standing()).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^In maintenance, ends in \d\d min: upgrade \(Ada\)\n$/),
  });
  await server.as(admin).silences.end(JSON.parse(made.stdout));
  expect(await standing()).toMatchObject({ code: 2, stdout: 'Not in maintenance.\n' });
});

test('a channel is tested by name', async () => {
  const values = { address: receiver.url };
  const terms = { severity: 'warning', tellsRecovery: true, hourlyMax: 60 } as const;
  await server.as(admin).channels.save({ name: 'Ops room', kind: 'webhook', values, terms });
  expect(await alerts('test', 'Ops room')).toMatchObject({ code: 0 });
  expect(receiver.messages.map(({ kind }) => kind)).toEqual(['test']);
  const [{ id } = { id: '' }] = (await server.as(admin).alerts.history({})).rows;
  expect(await alerts('test', '--like', id, 'Ops room')).toMatchObject({ code: 0 });
  expect(receiver.messages[1]?.incidents[0]?.title).toMatch(/^a test: .*DiskFull/);
  receiver.status = 500;
  expect(await alerts('test', 'Ops room')).toMatchObject({ code: 2 });
});

const nightly = ['--from', '2027-03-28 02:30', '--repeat', 'daily'];

test.each([
  [['ack'], 2, /Missing required argument 'number'/],
  [['ack', 'disk'], 1, /expected an alert ID/],
  [['ack', '999'], 1, /Open alert 999 not found/],
  [['silence'], 2, /Missing required argument 'reason'/],
  [['silence', '--for', '10s', 'why'], 2, /--for: expected a minute or more, such as 30m/],
  [['silence', '--from', 'Monday', 'why'], 2, /--from: expected a date and a time such as/],
  [
    ['silence', ...nightly, '--time-zone', 'Europe/Paris', 'why'],
    2,
    /--from: 2027-03-28 02:30 does not exist in Europe\/Paris/,
  ],
  [['silence', '--node', 'web', 'why'], 1, /Node web not found\./],
  [['unsilence', 'xyz'], 1, /silence xyz not found/],
  [['test', 'nobody'], 1, /Channel nobody not found\./],
])('%j is rejected with a message', async (words, code, sentence) => {
  expect(await alerts(...words)).toEqual({
    code,
    stdout: '',
    stderr: expect.stringMatching(sentence),
  });
});

test('a token does not cross a network in the clear', async () => {
  const variables = { OPSBRO_URL: 'http://ops.example.org:7788', OPSBRO_TOKEN: token };
  const { code, stderr } = await built.run(['alerts', 'list'], variables);
  expect([code, stderr]).toEqual([
    1,
    expect.stringMatching(/Invalid server address .*: expected https:\/\//),
  ]);
});

test('an unreachable server is distinguished from open alerts', async () => {
  const variables = { OPSBRO_URL: 'http://127.0.0.1:9', OPSBRO_TOKEN: token };
  expect((await built.run(['alerts', 'list'], variables)).code).toBe(1);
});
