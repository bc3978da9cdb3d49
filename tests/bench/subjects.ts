import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { agentPublicKey } from '@/scripts/lib/agent-process.mjs';
import { pollZabbix, ZABBIX_PROGRAM, zabbixConfiguration } from './zabbix-agent';

/** A running program whose idle cost is measured. */
export interface Subject {
  readonly name: string;
  readonly pid: number;
  stop(): Promise<void>;
}

export const EXPORTER_PORT = 29_100;
const SCRAPE_INTERVAL_MS = 10_000;

export function labelOf(checkout: string): string {
  return checkout === '.' ? '' : ` (${basename(resolve(checkout))})`;
}

/**
 * The server and its agent in the default configuration, started as by `npm start`.
 * @param nodes further Node.js programs, each of which runs another agent
 */
export async function startOpsbro(
  checkout: string,
  directory: string,
  nodes: readonly string[] = [],
): Promise<Subject[]> {
  const label = labelOf(checkout);
  // The checkout's own launcher supplies its flags and environment.
  const launcher = await import(
    pathToFileURL(resolve(checkout, 'scripts/lib/server-process.mjs')).href
  );
  const server = launcher.startServerProcess(
    { port: '0', host: '127.0.0.1', data: directory },
    () => undefined,
  );
  const { agentUrl, serverKey } = await server.ready;
  const flags: string[] = JSON.parse(readFileSync(join(checkout, 'agent/v8-flags.json'), 'utf8'));
  const agents: Subject[] = [];
  for (const [at, node] of [process.execPath, ...nodes].entries()) {
    const data = join(directory, `agent-${at}`);
    await server.enrol(await agentPublicKey(data), `bench-${at}`);
    const start = ['dist/agent/opsbro.mjs', 'agent', 'start', '--data', data];
    const uplink = ['--server', agentUrl, '--server-key', serverKey];
    const agent = spawn(node, [...flags, ...start, ...uplink], {
      cwd: checkout,
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    const version = execFileSync(node, ['--version'], { encoding: 'utf8' }).trim();
    agents.push(subjectOf(`OpsBro agent${label}, ${version}`, agent));
  }
  return [...agents, subjectOf(`OpsBro server${label}`, server.child)];
}

/** The installed peers, and a Node.js process that only waits. */
export async function startPeers(directory: string): Promise<Subject[]> {
  const zabbix = isInstalled('zabbix_agent2', 'zabbix-agent2')
    ? [await startZabbix(directory)]
    : [];
  const idle = spawn(process.execPath, ['-e', 'setInterval(() => {}, 10_000)']);
  return [
    subjectOf('Node.js, idle', idle),
    ...(isInstalled('prometheus-node-exporter') ? [startNodeExporter()] : []),
    ...(isInstalled('netdata') ? [startNetdata(directory)] : []),
    ...zabbix,
  ];
}

function startNodeExporter(): Subject {
  const address = `--web.listen-address=127.0.0.1:${EXPORTER_PORT}`;
  const child = spawn('prometheus-node-exporter', [address], { stdio: 'ignore' });
  child.once('exit', scrapeExporter('127.0.0.1'));
  return subjectOf('node_exporter', child);
}

/** @returns a function that stops scraping */
export function scrapeExporter(address: string): () => void {
  const scrape = async () => (await fetch(`http://${address}:${EXPORTER_PORT}/metrics`)).text();
  const timer = setInterval(() => void scrape(), SCRAPE_INTERVAL_MS);
  return () => clearInterval(timer);
}

async function startZabbix(directory: string): Promise<Subject> {
  mkdirSync(directory, { recursive: true });
  const file = join(directory, 'zabbix.conf');
  writeFileSync(file, zabbixConfiguration('127.0.0.1', directory));
  const child = spawn(ZABBIX_PROGRAM, ['-c', file], { stdio: 'ignore' });
  try {
    await sleep(3_000);
    child.once('exit', await pollZabbix('127.0.0.1', false));
  } catch (error) {
    child.kill();
    throw error;
  }
  return subjectOf('zabbix-agent2', child);
}

/**
 * Netdata with its host and process collectors at their default interval of one second. The other
 * plugins and scripts are left out because they probe services, cloud metadata and telemetry hosts.
 */
function startNetdata(directory: string): Subject {
  for (const name of ['cache', 'lib/cloud.d', 'log', 'etc', 'plugins']) {
    mkdirSync(join(directory, name), { recursive: true });
  }
  symlinkSync('/usr/lib/netdata/plugins.d/apps.plugin', join(directory, 'plugins/apps.plugin'));
  writeFileSync(join(directory, 'lib/cloud.d/cloud.conf'), '[global]\n enabled = no\n');
  writeFileSync(join(directory, 'etc/.opt-out-from-anonymous-statistics'), '');
  const file = join(directory, 'netdata.conf');
  writeFileSync(
    file,
    `[global]
 run as user = ${process.env.USER ?? 'root'}
[db]
 mode = ram
[directories]
 cache = ${directory}/cache
 lib = ${directory}/lib
 log = ${directory}/log
 config = ${directory}/etc
 plugins = ${directory}/plugins
[logs]
 debug = none
 access = none
[web]
 bind to = 127.0.0.1:29999
[statsd]
 enabled = no
`,
  );
  const env = { ...process.env, DISABLE_TELEMETRY: '1' };
  return subjectOf('Netdata', spawn('netdata', ['-D', '-c', file], { env, stdio: 'ignore' }));
}

export function isInstalled(name: string, debianPackage = name): boolean {
  const found = ['/usr/bin', '/usr/sbin'].some((folder) => existsSync(join(folder, name)));
  if (!found) console.log(`skipped: ${name} is not installed (apt-get install ${debianPackage})`);
  return found;
}

export function subjectOf(name: string, child: ChildProcess): Subject {
  const exited = new Promise<void>((done) => child.once('exit', () => done()));
  return {
    name,
    pid: child.pid ?? 0,
    stop() {
      child.kill('SIGTERM');
      return exited;
    },
  };
}
