import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { AgentWithCli } from './agent-with-cli';
import { AgentZone } from './agent-zone';
import { exitOf } from './built-agent';

const TOKEN = 'a-token-of-at-least-20-characters';
const ORIGIN = 'https://status.example.org';

let zone: AgentZone;
let hub: string;
const daemons: ChildProcess[] = [];

beforeAll(async () => {
  zone = new AgentZone(new AgentWithCli());
  zone.built.check(
    'shop',
    `summary: Shop.\ncritical_if: is_in_group("broken")\ninterval: 1s\ncritical_output: "down; a|b"\n`,
  );
  const role = `summary: Shop.\ngroup: web\nhealthy_if: "{{checks.test.shop.state}} == 'ok'"\n`;
  zone.built.definition('roles', 'shop', role);
  hub = zone.address('hub');
  chmodSync(zone.path(), 0o755);
  mkdirSync(zone.path('nagios'));
  writeFileSync(zone.path('token'), TOKEN);
  await zone.add('hub', {
    dns: { enabled: true, address: hub, ttl: '0s', ports: { 'test.shop': 8080 } },
    websocket: { enabled: true, address: hub, tokenFile: zone.path('token'), origins: [ORIGIN] },
    nagios: {
      enabled: true,
      directory: zone.path('nagios/objects'),
      commandFile: zone.path('nagios/nagios.cmd'),
      interval: '1s',
    },
    http: { address: hub, port: 6770 },
  });
  await zone.add('web-1', { groups: ['web', 'rack::A'] });
  await zone.add('web-2', { groups: ['web'] });
  await zone.converged();
});
afterAll(async () => {
  for (const daemon of daemons) daemon.kill('SIGTERM');
  await Promise.all(daemons.map(exitOf));
  zone.built.end();
});

async function dig(question: string, port = 6766): Promise<string> {
  const words = [`@${hub}`, '-p', String(port), '+tries=1', ...question.split(' ')];
  return (await promisify(execFile)('dig', words).catch((error) => error)).stdout;
}

async function short(question: string, port?: number): Promise<string[]> {
  return (await dig(`+short ${question}`, port)).split('\n').filter(Boolean).sort();
}

async function counters(module: string): Promise<Record<string, number>> {
  const all = await zone.client('hub').modules.status();
  return all.find(({ name }) => name === module)?.counters ?? {};
}

const addresses = (...names: string[]) => names.map((name) => zone.address(name));
const setBroken = (name: string, isBroken: boolean) =>
  zone.client(name)[isBroken ? 'addGroup' : 'removeGroup']('broken');

test('modules are off by default, and their commands name the setting', async () => {
  const { stdout } = await zone.run('web-1', 'agent', 'modules', 'state');
  expect(stdout).toMatch(/dns +off +Set dns.enabled/);
  expect(stdout).not.toContain('running');
  expect((await zone.run('web-1', 'gossip', 'dns')).stderr).toContain('Set dns.enabled');
});

describe('DNS', () => {
  test('resolves nodes, groups, roles and zones over UDP and TCP', async () => {
    const web = addresses('web-1', 'web-2');
    await expect.poll(() => short('test.shop.role.opsbro')).toEqual(web);
    expect(await short('+tcp web.group.local.opsbro')).toEqual(web);
    expect(await short('WEB-1.name.default.opsbro')).toEqual(addresses('web-1'));
    expect(await short('rack-a.group.opsbro')).toEqual(addresses('web-1'));
    expect(await short('default.zone.opsbro')).toEqual([hub, ...web]);
    expect(await short(`-x ${web[1]}`)).toEqual(['web-2.node.opsbro.']);
    const services = await short('SRV _http._tcp.test.shop.role.opsbro');
    const targets = services.map((line) => short(line.replace('1 1 8080 ', '')));
    expect((await Promise.all(targets)).flat().sort()).toEqual(web);
    const { stdout: listed } = await zone.run('hub', 'gossip', 'dns', 'shop');
    expect(listed).toContain(web[0]);
    // The parent of test.shop.role.opsbro is not a role.
    expect(listed).not.toMatch(/^\s*shop\.role\.opsbro/m);
  });

  test('distinguishes a missing name from missing data, and never recurses', async () => {
    expect(await dig('nobody.node.opsbro')).toMatch(/status: NXDOMAIN.*\sSOA\s/s);
    expect(await dig('AAAA web.group.opsbro')).toMatch(/status: NOERROR.*ANSWER: 0.*\sSOA\s/s);
    expect(await short((await short('NS opsbro'))[0])).toEqual([hub]);
    expect(await dig('example.org')).toMatch(/status: REFUSED.*flags: qr rd;/s);
    expect(await dig('+edns=1 +noednsnegotiation web.group.opsbro')).toContain('status: BADVERS');
  });

  test('works behind unbound with strict QNAME minimisation', async () => {
    const config = `server:
  interface: ${hub}@5353
  outgoing-interface: ${hub}
  username: ""
  chroot: ""
  pidfile: ""
  use-syslog: no
  module-config: iterator
  do-not-query-localhost: no
  qname-minimisation-strict: yes
stub-zone:
  name: opsbro
  stub-addr: ${hub}@6766
stub-zone:
  name: .
  stub-addr: ${hub}@6766
`;
    writeFileSync(zone.path('unbound.conf'), config);
    daemons.push(spawn('unbound', ['-d', '-c', zone.path('unbound.conf')], { stdio: 'ignore' }));
    await expect
      .poll(() => short('test.shop.role.default.opsbro', 5353))
      .toEqual(addresses('web-1', 'web-2'));
    expect(await dig('nobody.role.opsbro', 5353)).toContain('status: NXDOMAIN');
  });

  test('drops a failing node from answers and from Prometheus targets', async () => {
    const targets = async (query: string) => {
      const response = await fetch(`http://${hub}:6770/v1/http-sd?${query}`);
      return ((await response.json()) as { targets: string[] }[]).flatMap((g) => g.targets).sort();
    };
    await setBroken('web-2', true);
    await expect.poll(() => short('test.shop.role.opsbro')).toEqual(addresses('web-1'));
    await expect.poll(() => short('web.group.opsbro')).toEqual(addresses('web-1'));
    expect(await short('web-2.node.opsbro')).toEqual(addresses('web-2'));
    expect(await targets('role=test.shop')).toEqual([`${zone.address('web-1')}:8080`]);
    expect(await targets('group=web&port=9100&health=any')).toHaveLength(2);
    expect((await fetch(`http://${hub}:6770/v1/http-sd?group=web`)).status).toBe(400);
    expect((await fetch(`http://${hub}:6770/v1/http-sd?group=(&port=1`)).status).toBe(400);
    await setBroken('web-2', false);
    await expect.poll(() => short('test.shop.role.opsbro')).toHaveLength(2);
  });

  test('counts malformed messages and keeps serving', async () => {
    const socket = createSocket('udp4');
    await new Promise((resolve) => socket.send('not a DNS message', 6766, hub, resolve));
    socket.close();
    await once(connect(6766, hub).end('GET / HTTP/1.1\r\n\r\n').resume(), 'close');
    await expect.poll(() => counters('dns')).toMatchObject({ malformed: 2 });
    expect(await short('hub.node.opsbro')).toEqual([hub]);
  });
});

describe('WebSocket', () => {
  const open = async (query: string, origin = ORIGIN) => {
    const socket = new WebSocket(`ws://${hub}:6769/?${query}`, { origin });
    await once(socket, 'open');
    return socket;
  };

  test('rejects a wrong token, origin or channel, and counts malformed input', async () => {
    await expect(open('token=wrong')).rejects.toThrow('401');
    await expect(open(`token=${TOKEN}`, 'https://other.example.org')).rejects.toThrow('403');
    await expect(open(`token=${TOKEN}&channels=none`)).rejects.toThrow('400');
    await once(connect(6769, hub).end('not HTTP\r\n\r\n').resume(), 'close');
    expect(await counters('websocket')).toMatchObject({ rejected: 3, malformed: 1 });
  });

  test('streams member, group, check and key-value events', async () => {
    const socket = await open(`token=${TOKEN}`);
    const messages: unknown[] = [];
    socket.on('message', (data) => messages.push(JSON.parse(String(data))));
    await zone.client('web-1').kv.put('weight', '10', {});
    await setBroken('hub', true);
    await zone.client('web-1').addGroup('canary');
    for (const [channel, payload] of Object.entries({
      kv: { type: 'put', key: 'weight', value: '10' },
      group: { group: 'broken' },
      check: { id: 'test.shop', state: 'critical' },
      gossip: { type: 'gossip::alive', state: 'alive', display_name: 'web-1', detail: '+canary' },
    })) {
      const expected = { channel, payload: expect.objectContaining(payload) };
      await expect.poll(() => messages).toContainEqual(expected);
    }
    socket.terminate();
    await setBroken('hub', false);
  });

  test('disconnects a client that does not read', async () => {
    const socket = await open(`token=${TOKEN}&channels=kv`);
    socket.pause();
    // Control characters take six bytes each in JSON, which fills the socket buffers sooner.
    const value = '\u0001'.repeat(16_000);
    for (let n = 0; n < 500 && (await counters('websocket')).slowClients === 0; n++) {
      await zone.client('hub').kv.put('large', value, {});
    }
    expect(await counters('websocket')).toMatchObject({ slowClients: 1, clients: 0 });
    socket.terminate();
  });
});

test('Nagios loads the hosts, and receives check results and a node failure', async () => {
  const at = (name: string) => zone.path('nagios', name);
  const status = async () =>
    (await zone.client('hub').modules.status()).find(({ name }) => name === 'nagios');
  await expect.poll(async () => (await status())?.detail).toContain('No process reads');
  writeFileSync(at('objects/own.cfg'), '# Not generated.\n');
  const files = {
    log_file: at('nagios.log'),
    command_file: at('nagios.cmd'),
    lock_file: at('lock'),
    status_file: at('status.dat'),
    object_cache_file: at('objects.cache'),
    temp_file: at('temp'),
    query_socket: at('query'),
    ...{ temp_path: at(''), check_result_path: at(''), cfg_dir: at('objects') },
  };
  const lines = [
    ...Object.entries(files).map(([key, value]) => `${key}=${value}`),
    ...['templates', 'timeperiods', 'commands', 'contacts'].map(
      (name) => `cfg_file=/etc/nagios4/objects/${name}.cfg`,
    ),
    ...['check_external_commands=1', 'status_update_interval=2', 'enable_notifications=0'],
    ...['retain_state_information=0', 'use_syslog=0', 'check_for_updates=0', 'check_workers=1'],
  ];
  writeFileSync(at('nagios.cfg'), `${lines.join('\n')}\n`);
  if (process.getuid?.() === 0) execFileSync('chown', ['nagios:nagios', at('')]);
  daemons.push(spawn('/usr/sbin/nagios4', [at('nagios.cfg')], { stdio: 'ignore' }));
  const block = (kind: string, id: string) =>
    (existsSync(files.status_file) ? readFileSync(files.status_file, 'utf8') : '')
      .split('}')
      .find((text) => text.includes(`${kind}status {`) && text.includes(`host_name=${id}`)) ?? '';
  const { id } = await zone.client('web-2').cluster();
  await setBroken('web-2', true);
  await expect
    .poll(() => block('service', id))
    .toMatch(/=Agent-test\.shop\n.*current_state=2\n.*plugin_output=down[;:] a\/b\n/s);
  expect(readFileSync(files.object_cache_file, 'utf8')).toMatch(
    /define host \{[^}]*contact_groups\tadmins[^}]*notification_options\t(?:a|r,d)/,
  );
  await zone.add('late');
  const late = await zone.client('late').cluster();
  await expect.poll(() => block('host', late.id)).toContain('plugin_output=Node is alive');
  await zone.kill('web-2');
  await expect.poll(() => block('host', id)).toMatch(/current_state=1\n.*Node is dead/s);
  await expect.poll(() => short('web-2.node.opsbro')).toEqual([]);
  await zone.client('late').leaveCluster();
  await expect.poll(() => existsSync(at(`objects/${late.id}.cfg`))).toBe(false);
  expect(existsSync(at('objects/own.cfg'))).toBe(true);
});
