// Uses only Node built-ins, because it runs before any package is installed.
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { agentPublicKey, keepAgent, stopProcess } from './agent-process.mjs';
import { Demo } from './demo/demo.mjs';
import { joinDemoCluster, leaveDemoCluster } from './demo/host-membership.mjs';
import { isolateDemo } from './demo/isolate-demo.mjs';
import { launchOptions, USAGE } from './launch-options.mjs';
import { compressInBackground } from './page-compression.mjs';
import { installation, startServerProcess } from './server-process.mjs';
import { checkNode, isCheckout, projectVersion, root, setUpForStart } from './set-up.mjs';
import { quietStages, run, stage } from './stages.mjs';

/** @type {Readonly<Record<string, string>>} */
const RESTART_ADVICE = {
  checkout: 'run "npm start" again',
  package: 'run "opsbro start" again',
  compose: 'run "docker compose up --detach" if it does not restart',
};

/**
 * Implements `npm start` and `opsbro start`: runs the server and a local agent until interrupted.
 * @param {readonly string[]} args
 */
export function launch(args) {
  run(() => start(args));
}

/** @param {readonly string[]} args */
async function start(args) {
  checkNode();
  const options = launchOptions(args);
  if (options.help) return void process.stdout.write(USAGE);
  process.stdout.write(`\nOpsBro ${projectVersion()}\n\n`);
  if (isCheckout) await build();
  const isTemporary = options.data === '';
  if (options.isIsolatedDemo) options.data = isolateDemo(options.data);

  const agentDirectory = join(options.data, 'agent');
  const flags = JSON.parse(readFileSync(join(root, 'agent/v8-flags.json'), 'utf8'));
  let step = 'starting';
  const server = startServerProcess(options, (next) => {
    step = next;
  });
  /** @type {ReturnType<typeof keepAgent> | undefined} */
  let agent;
  const demo = new Demo();
  stopOnSignal(async () => {
    if (agent !== undefined) await leaveDemoCluster(options.data);
    await Promise.all([agent?.stop(), demo.stop()]);
    await stopProcess(server.child);
  });

  const url = await stage('listening', async (show) => {
    const address = await server.listening;
    show(address);
    return address;
  });
  const hasAgent =
    options.agent === 'existing'
      ? existsSync(join(agentDirectory, 'identity'))
      : options.agent === 'on';
  const publicKey = hasAgent ? agentPublicKey(agentDirectory) : undefined;
  publicKey?.catch(() => {});
  const { setUpLink, agentUrl, serverKey, ownCertificate } = await stage(
    'database',
    async (show) => {
      const shown = setInterval(() => show(step), 100);
      const ready = await server.ready.finally(() => clearInterval(shown));
      show('');
      return ready;
    },
  );
  await leaveDemoCluster(options.data);
  await stage('agent', async (show) => {
    if (publicKey === undefined) return show('not started with the server');
    await server.enrol(await publicKey, hostname());
    agent = keepAgent({
      directory: agentDirectory,
      name: options.name,
      server: agentUrl,
      serverKey,
      flags,
      options: options.demo > 0 ? await joinDemoCluster(options.data) : [],
      onEnd: (reason) => process.stderr.write(`\nThe agent exited: ${reason}.\n`),
    });
    show(options.name || hostname());
  });
  server.child.on('exit', (code, signal) => {
    if (stopping) return;
    const log = join(options.data, 'server/log/server.log');
    const how = signal === null ? `with code ${code}` : `on signal ${signal}`;
    const restart = RESTART_ADVICE[installation] ?? 'start it again';
    process.stderr.write(`\nThe server exited ${how}. Check ${log}, then ${restart}.\n`);
    void Promise.all([agent?.stop(), demo.stop()]).then(() => process.exit(1));
  });

  if (options.demo > 0) await demo.start({ ...options, server, agentUrl, serverKey, flags });
  if (stopping) return;
  printAddresses({ url, setUpLink, ownCertificate });
  const cleanUp = isTemporary ? `, which deletes the demo's data in ${options.data}` : '';
  process.stdout.write(`${demo.describe()}  Stop        Ctrl-C${cleanUp}\n\n`);
  if (options.open) openBrowser(setUpLink ?? url);
  if (isCheckout) compressInBackground(root);
}

async function build() {
  // Unlike the default action of the signal, an exit also stops the running builds.
  const exit = () => process.exit(143);
  process.on('SIGTERM', exit);
  await setUpForStart();
  process.off('SIGTERM', exit);
}

/** @param {{ url: string, setUpLink: string | undefined, ownCertificate: string | undefined }} place */
export function printAddresses({ url, setUpLink, ownCertificate }) {
  process.stdout.write(`\n  Dashboard   ${url}\n`);
  if (setUpLink !== undefined) {
    process.stdout.write(
      `  First visit ${setUpLink}\n              Creates the admin account. Single use; expires in 1 hour.\n`,
    );
  }
  if (ownCertificate !== undefined) {
    process.stdout.write(
      `  Certificate Self-signed, so browsers show a warning. SHA-256 fingerprint:\n              ${ownCertificate}\n`,
    );
  }
}

let stopping = false;

/**
 * Ctrl-C and SIGTERM stop everything in order; a second one does not wait.
 * @param {() => Promise<void>} stop
 */
export function stopOnSignal(stop) {
  for (const signal of ['SIGINT', 'SIGTERM']) {
    process.on(signal, () => {
      if (stopping) process.exit(1);
      stopping = true;
      quietStages();
      const startedMs = performance.now();
      void stop().then(() => {
        const seconds = ((performance.now() - startedMs) / 1_000).toFixed(1);
        process.stdout.write(`\n  Stopped cleanly in ${seconds} s.\n`);
        process.exit(0);
      });
    });
  }
}

/** @param {string} url */
export function openBrowser(url) {
  const program = process.platform === 'darwin' ? 'open' : 'xdg-open';
  const child = spawn(program, [url], { stdio: 'ignore', detached: true });
  child.on('error', () =>
    process.stderr.write(`Cannot run ${program}. Open the dashboard URL manually.\n`),
  );
  child.unref();
}
