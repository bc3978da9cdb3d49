import { copyFileSync, cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { machine } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sh, startHost, type TestHost } from '../hosts/support/host';
import { startHostsServer } from '../hosts/support/hosts-server';
import { openNetwork } from '../hosts/support/network';
import { EXPORTER_PORT, isInstalled, labelOf, type Subject, scrapeExporter } from './subjects';
import { pollZabbix, ZABBIX_PROGRAM, zabbixConfiguration } from './zabbix-agent';

const NETWORK_ID = 251;
const SERVER_PORT = 21_690;
const EXPORTER = '/usr/bin/prometheus-node-exporter';
/** The one library that the host lacks. */
const ZABBIX_LIBRARY = `/usr/lib/${machine()}-linux-gnu/libsqlite3.so.0`;

const PREPARE = `: >/etc/resolv.conf
sed -i '0,/^\\tlocation \\/ {/s||\\tlocation = /nginx_status { stub_status; }\\n&|' /etc/nginx/sites-available/default
systemctl reload nginx`;

const SOCKETS_PER_UNIT = 10_000;

/** Starts a service that holds both ends of its connections. */
function holdSockets(at: number): string {
  const address = `"127.0.0.1:${9_000 + at}"`;
  const code = `$s = IO::Socket::INET->new(LocalAddr => ${address}, Listen => 9) or die;
    push @all, (IO::Socket::INET->new(${address}) or die), scalar $s->accept for 1..${SOCKETS_PER_UNIT / 2}; sleep`;
  return `echo '${code}' >/srv/hold-${at}
    systemd-run --unit hold-${at} -p LimitNOFILE=${SOCKETS_PER_UNIT + 100} perl -MIO::Socket /srv/hold-${at}`;
}

/**
 * Boots a Debian host with systemd, nginx, PostgreSQL, Redis, cron and sshd for each checkout, and
 * installs its agent with the install command. The peers run on a further host of the same kind.
 * @param cleanUps receives what to call, in reverse order, when the benchmark ends
 */
export async function startOnServiceHosts(
  checkouts: readonly string[],
  directory: string,
  cleanUps: (() => unknown)[],
  connections: number,
): Promise<Subject[]> {
  const own = <Thing extends AsyncDisposable>(thing: Thing): Thing => {
    cleanUps.push(() => thing[Symbol.asyncDispose]());
    return thing;
  };
  const network = own(await openNetwork(NETWORK_ID));
  const boot = async (name: string): Promise<TestHost> => {
    const host = own(await startHost({ network, name, kind: 'services' }));
    await sh(host, `set -e\necho '127.0.1.1 ${name}' >>/etc/hosts\n${PREPARE}`);
    for (let at = 0; at * SOCKETS_PER_UNIT < connections; at++) await sh(host, holdSockets(at));
    return host;
  };
  const subjects = await startPeersOn(await boot('peers'), network.address, cleanUps);
  for (const [at, checkout] of checkouts.entries()) {
    const files = join(directory, `agent-${at}`);
    cpSync(join(checkout, 'dist/agent'), files, { recursive: true });
    const server = own(await startHostsServer(network.address, files, SERVER_PORT + at));
    const host = await boot(`agent-${at}`);
    await sh(host, (await server.issue()).oneLiner);
    subjects.push(await unitOn(host, 'opsbro-agent', `OpsBro agent${labelOf(checkout)}`));
  }
  return subjects;
}

async function startPeersOn(
  host: TestHost,
  server: string,
  cleanUps: (() => unknown)[],
): Promise<Subject[]> {
  const subjects: Subject[] = [];
  const start = async (name: string, program: string, options: string): Promise<void> => {
    copyFileSync(program, join(host.root, program));
    await sh(host, `systemd-run --unit ${name} ${program} ${options}`);
    await sleep(3_000);
    subjects.push(await unitOn(host, name, name));
  };
  if (isInstalled('prometheus-node-exporter')) {
    await start('node_exporter', EXPORTER, `--web.listen-address=:${EXPORTER_PORT}`);
    cleanUps.push(scrapeExporter(host.address));
  }
  if (isInstalled('zabbix_agent2', 'zabbix-agent2')) {
    writeFileSync(join(host.root, 'etc/zabbix.conf'), zabbixConfiguration(server, '/run'));
    copyFileSync(ZABBIX_LIBRARY, join(host.root, ZABBIX_LIBRARY));
    await start('zabbix-agent2', ZABBIX_PROGRAM, '-c /etc/zabbix.conf');
    cleanUps.push(await pollZabbix(host.address, true));
  }
  return subjects;
}

/** A unit's main process, by its ID outside the host. It ends with the host. */
async function unitOn(host: TestHost, unit: string, name: string): Promise<Subject> {
  const inside = await sh(host, `systemctl show --value --property MainPID ${unit}`);
  const tasks = `/proc/${host.leader()}/task`;
  const pid = readdirSync(tasks)
    .flatMap((task) => readFileSync(`${tasks}/${task}/children`, 'utf8').trim().split(' '))
    .find((child) =>
      new RegExp(`^NSpid:.*\\t${inside}$`, 'm').test(readFileSync(`/proc/${child}/status`, 'utf8')),
    );
  if (pid === undefined)
    throw new Error(`${unit} is not running:\n${await sh(host, `journalctl -u ${unit}`)}`);
  return { name, pid: Number(pid), stop: async () => undefined };
}
