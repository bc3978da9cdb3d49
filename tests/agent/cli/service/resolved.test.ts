import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { connectedServer, connectResolved, resolvedWarning } from '@/agent/cli/service/resolved';
import { resolvedUnit } from '@/agent/cli/service/resolved-unit';
import { systemd } from '@/agent/cli/service/systemd';
import type { CommandResult } from '@/common/node/machine';
import { type RecordedMachine, recordedMachine } from './recorded-machine';

const DNS = { address: '127.0.0.1', port: 6766, domain: 'opsbro' };
const NAME = 'web-1.node.opsbro';
const FILE = '/etc/systemd/system/opsbro-dns.service';
const AGENT = '/etc/systemd/system/opsbro-agent.service';
const STANDBY = '/etc/systemd/system/opsbro-dns-standby';
const FAILS = { code: 1, output: 'failed' };

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'opsbro-resolved-'));
  mkdirSync(join(folder, 'etc/systemd/system'), { recursive: true });
  writeFileSync(join(folder, AGENT), 'ExecStart=/usr/bin/opsbro agent start --data /var/lib/a\n');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function host(responses: Record<string, Partial<CommandResult>> = {}): RecordedMachine {
  const all: typeof responses = {
    'resolvectl dns': { output: 'Global:\nLink 2 (eth0): 192.0.2.1' },
    'resolvectl domain': { output: 'Global:\nLink 2 (eth0): example.org ~. notopsbro' },
    'resolvectl query --type=SOA opsbro': FAILS,
    ...responses,
  };
  return recordedMachine(folder, (command) => all[command] ?? {});
}

test('the unit gives its own interface the server, after limiting it to the domain', async () => {
  expect(await connectResolved(host(), DNS, NAME)).toBe(FILE);
  const calls = readFileSync(join(folder, FILE), 'utf8').match(/(?<=^ExecStart=resolvectl ).*/gm);
  expect(calls?.[0]).toBe('default-route opsbro-dns no');
  expect(calls?.slice(-2)).toEqual([
    'domain opsbro-dns ~opsbro',
    'dns opsbro-dns 127.0.0.1:6766 127.0.67.66:6765',
  ]);
});

test('connecting again interrupts nothing', async () => {
  await connectResolved(host(), DNS, NAME);
  const again = host();
  await connectResolved(again, DNS, NAME);
  expect(again.commands).toEqual([
    'systemctl is-active --quiet systemd-resolved.service',
    'systemctl start opsbro-dns-standby.socket',
    `resolvectl query ${NAME}`,
  ]);
});

test.each([
  ['is not running', 'systemctl is-active --quiet systemd-resolved.service', FAILS, 'not running'],
  [
    'has only fallback servers',
    'resolvectl dns',
    { output: 'Global:\nLink 2 (eth0):' },
    'fallback',
  ],
  [
    'routes the domain elsewhere',
    'resolvectl domain',
    { output: 'Global: ~opsbro' },
    'already resolves',
  ],
  [
    'searches a subdomain',
    'resolvectl domain',
    { output: 'Global: a\n  lab.opsbro' },
    'already resolves',
  ],
  [
    'finds the domain upstream',
    'resolvectl query --type=SOA opsbro',
    { code: 0 },
    'already resolves',
  ],
])('nothing is installed if systemd-resolved %s', async (_title, command, response, error) => {
  const machine = host({ [command]: response });
  await expect(connectResolved(machine, DNS, NAME)).rejects.toThrow(error);
  expect(machine.commands.join()).not.toContain('opsbro-dns');
  expect(existsSync(join(folder, FILE))).toBe(false);
});

test.each([
  'systemctl restart opsbro-dns.service',
  'systemctl start opsbro-dns-standby.socket',
  `resolvectl query ${NAME}`,
])('the change is rolled back if "%s" fails', async (command) => {
  const machine = host({ [command]: FAILS });
  await expect(connectResolved(machine, DNS, NAME)).rejects.toThrow('rolled back');
  expect(machine.commands).toContain('systemctl disable --now --quiet opsbro-dns.service');
  expect(readdirSync(join(folder, 'etc/systemd/system'))).toEqual(['opsbro-agent.service']);
});

const PROBE = 'timeout 1 resolvectl query --type=SOA opsbro';

/** A systemd-resolved whose first queries to one server time out. */
function losing(server: string, count = Number.POSITIVE_INFINITY, version = 249): RecordedMachine {
  const usual = host({ 'resolvectl --version': { output: `systemd ${version}` } });
  let [current, lost] = ['', 0];
  return {
    ...usual,
    async run(program, words) {
      const result = await usual.run(program, words);
      if (words[0] === 'dns') current = words.slice(2).join();
      const isLost = usual.commands.at(-1) === PROBE && current === server && lost++ < count;
      return isLost ? { code: 124, output: '' } : result;
    },
  };
}

test('the change is rolled back if queries to the agent stall with an old version', async () => {
  await expect(connectResolved(losing('127.0.0.1:6766'), DNS, NAME)).rejects.toThrow(
    'the agent on 127.0.0.1:6766 got no answer within a second. This needs systemd 252',
  );
  expect(readdirSync(join(folder, 'etc/systemd/system'))).toEqual(['opsbro-agent.service']);
});

test.each([
  ['standby', 249, '127.0.67.66:6765'],
  ['standby', 252, '127.0.67.66:6765'],
  ['agent', 252, '127.0.0.1:6766'],
])('a slow %s with systemd %i is a warning if names resolve', async (name, version, server) => {
  const machine = losing(server, Number.POSITIVE_INFINITY, version);
  const warnings: string[] = [];
  await connectResolved(machine, DNS, NAME, (warning) => warnings.push(warning));
  expect(warnings).toEqual([expect.stringContaining(`the ${name} on ${server} got no answer`)]);
  expect(connectedServer(machine)).toMatchObject({ port: 6766 });
  expect(machine.commands.slice(-2)).toEqual([
    'resolvectl dns opsbro-dns 127.0.0.1:6766 127.0.67.66:6765',
    `resolvectl query ${NAME}`,
  ]);
});

test('a standby that starts slowly is accepted, and the agent is the first server again', async () => {
  const machine = losing('127.0.67.66:6765', 4);
  await connectResolved(machine, DNS, NAME);
  expect(machine.commands.findLast((command) => command.startsWith('resolvectl dns'))).toBe(
    'resolvectl dns opsbro-dns 127.0.0.1:6766 127.0.67.66:6765',
  );
});

test.each([6766, 53])(
  'a connected host whose queries stall stays connected on port %d',
  async (port) => {
    await connectResolved(host(), DNS, NAME);
    await connectResolved(losing('127.0.67.66:6765'), { ...DNS, port }, NAME);
    expect(connectedServer(host())).toMatchObject({ port });
  },
);

test.each([
  ['systemd 247 (247.3-7+deb11u5)', expect.stringContaining('With systemd-resolved 247, lookups')],
  ['systemd 252 (252.39-1~deb12u2)', undefined],
])('only a connected host with an old version is warned: %s', async (output, warning) => {
  const machine = host({ 'resolvectl --version': { output } });
  expect(await resolvedWarning(machine)).toBeUndefined();
  await connectResolved(machine, DNS, NAME);
  expect(await resolvedWarning(machine)).toEqual(warning);
});

test.each([
  ['hangs', () => new Promise<CommandResult>(() => undefined)],
  ['cannot be started', () => Promise.reject(new Error('spawn ENOMEM'))],
  ['is missing', async () => ({ code: 127, output: 'spawn resolvectl ENOENT' })],
])('the version warning is omitted if resolvectl %s', async (_, run) => {
  await connectResolved(host(), DNS, NAME);
  expect(await resolvedWarning({ ...host(), run })).toBeUndefined();
});

test('the version warning is omitted if the unit cannot be read', async () => {
  mkdirSync(join(folder, 'etc/systemd/system/opsbro-dns.service'));
  expect(await resolvedWarning(host())).toBeUndefined();
});

test("removing the agent's service disconnects systemd-resolved", async () => {
  const machine = host();
  await connectResolved(machine, DNS, NAME);
  expect(await systemd(machine).remove()).toEqual([
    FILE,
    `${STANDBY}.socket`,
    `${STANDBY}.service`,
    AGENT,
  ]);
  expect(machine.commands).toContain('systemctl disable --now --quiet opsbro-dns.service');
});

test('a wildcard address is reached on loopback, and any other is refused', () => {
  expect(resolvedUnit({ ...DNS, address: '0.0.0.0' })).toContain(
    ' 127.0.0.1:6766 127.0.67.66:6765\n',
  );
  expect(resolvedUnit({ ...DNS, address: '::' })).toContain(' [::1]:6766 127.0.67.66:6765\n');
  expect(() => resolvedUnit({ ...DNS, address: '192.0.2.7' })).toThrow('Set dns.address');
});

test('a host without any server is connected if it has no fallback servers either', async () => {
  const manager =
    'org.freedesktop.resolve1 /org/freedesktop/resolve1 org.freedesktop.resolve1.Manager';
  const machine = host({
    'resolvectl dns': { output: 'Global:\nLink 2 (eth0):' },
    [`busctl get-property ${manager} FallbackDNS`]: { output: 'a(iiay) 0\n' },
  });
  expect(await connectResolved(machine, DNS, 'a.node.opsbro')).toContain('opsbro-dns.service');
});

test("the standby follows the agent's program and data directory", async () => {
  const machine = host();
  await connectResolved(machine, DNS, NAME);
  await systemd(machine).install({
    words: ['/opt/my node', 'a.mjs', 'agent', 'start', '--data', '/srv/a "b"', '--config', '/c'],
    environment: {},
    dataDirectory: '/srv/a "b"',
    confinement: { is: 'free' },
  });
  expect(readFileSync(join(folder, `${STANDBY}.service`), 'utf8')).toContain(
    'ExecStart="/opt/my node" a.mjs agent dns-standby --data "/srv/a \\"b\\""\n',
  );
});

test.each(['127.0.0.1', '::1'])('the standby finds an agent on %s', async (address) => {
  expect(connectedServer(host())).toBeUndefined();
  await connectResolved(host(), { ...DNS, address, port: 53 }, NAME);
  expect(connectedServer(host())).toEqual({ address, port: 53 });
});
