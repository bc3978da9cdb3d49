import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { agentPublicKey } from '@/scripts/lib/agent-process.mjs';

/** A running program whose idle cost is measured. */
export interface Subject {
  readonly name: string;
  readonly pid: number;
  stop(): Promise<void>;
}

const EXPORTER_ADDRESS = '127.0.0.1:29100';
const SCRAPE_INTERVAL_MS = 10_000;

/** The server and its agent in the default configuration, started as by `npm start`. */
export async function startOpsbro(checkout: string, directory: string): Promise<Subject[]> {
  const label = checkout === '.' ? '' : ` (${basename(resolve(checkout))})`;
  // The checkout's own launcher supplies its flags and environment.
  const launcher = await import(
    pathToFileURL(join(checkout, 'scripts/lib/server-process.mjs')).href
  );
  const server = launcher.startServerProcess(
    { port: '0', host: '127.0.0.1', data: directory },
    () => undefined,
  );
  const { agentUrl, serverKey } = await server.ready;
  const data = join(directory, 'agent');
  await server.enrol(await agentPublicKey(data), 'bench');
  const flags: string[] = JSON.parse(readFileSync(join(checkout, 'agent/v8-flags.json'), 'utf8'));
  const start = ['dist/agent/opsbro.mjs', 'agent', 'start', '--data', data];
  const uplink = ['--server', agentUrl, '--server-key', serverKey];
  const agent = spawn(process.execPath, [...flags, ...start, ...uplink], {
    cwd: checkout,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return [
    subjectOf(`OpsBro agent${label}`, agent),
    subjectOf(`OpsBro server${label}`, server.child),
  ];
}

/** The installed peers, and a Node.js process that only waits. */
export function startPeers(directory: string): Subject[] {
  const idle = spawn(process.execPath, ['-e', 'setInterval(() => {}, 10_000)']);
  return [
    subjectOf('Node.js, idle', idle),
    ...(isInstalled('prometheus-node-exporter') ? [startNodeExporter()] : []),
    ...(isInstalled('netdata') ? [startNetdata(directory)] : []),
  ];
}

function startNodeExporter(): Subject {
  const child = spawn('prometheus-node-exporter', [`--web.listen-address=${EXPORTER_ADDRESS}`], {
    stdio: 'ignore',
  });
  const scrape = async () => (await fetch(`http://${EXPORTER_ADDRESS}/metrics`)).text();
  const timer = setInterval(() => void scrape(), SCRAPE_INTERVAL_MS);
  child.once('exit', () => clearInterval(timer));
  return subjectOf('node_exporter', child);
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

function isInstalled(name: string): boolean {
  const found = ['/usr/bin', '/usr/sbin'].some((folder) => existsSync(join(folder, name)));
  if (!found) console.log(`skipped: ${name} is not installed (apt-get install ${name})`);
  return found;
}

function subjectOf(name: string, child: ChildProcess): Subject {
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
