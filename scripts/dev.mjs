// npm run dev: runs the server from source and a local agent, and restarts each when its sources
// change. Next.js reloads the pages.
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { agentPublicKey, keepAgent, stopProcess } from './lib/agent-process.mjs';
import { launchOptions, USAGE } from './lib/launch-options.mjs';
import { openBrowser, printAddresses, stopOnSignal } from './lib/launcher.mjs';
import { startServerProcess } from './lib/server-process.mjs';
import { buildAgent, checkNode, root, setUpSources } from './lib/set-up.mjs';
import { watchSources } from './lib/source-watcher.mjs';
import { run, ScriptError, stage } from './lib/stages.mjs';

const SOURCES = { server: ['server', 'common', 'prisma'], agent: ['agent', 'common', 'packs'] };

/** @typedef {import('./lib/launch-options.mjs').LaunchOptions} LaunchOptions */
/** @type {import('./lib/server-process.mjs').ServerProcess | undefined} */
let server;
/** @type {ReturnType<typeof keepAgent> | undefined} */
let agent;
const stopping = new AbortController();

run(async () => {
  checkNode();
  const options = launchOptions(process.argv.slice(2));
  if (options.help)
    return void process.stdout.write(
      USAGE.replace('npm start', 'npm run dev').replace(/ {2}--(?:demo|agent).*\n/g, ''),
    );
  if (options.demo > 0) throw new ScriptError('--demo requires "npm start".');
  if (options.agent !== 'on') throw new ScriptError('--agent requires "npm start".');
  stopOnSignal(async () => {
    stopping.abort();
    await agent?.stop();
    await stopServer();
  });
  const changes = watchSources(root, SOURCES);
  const ready = await restartServer(options);
  // A port that the kernel chose must survive restarts.
  options.port = String(ready.port);
  await buildAgent();
  await server?.enrol(await agentPublicKey(join(options.data, 'agent')), hostname());
  await restartAgent(options, ready);
  printAddresses({ setUpLink: undefined, ownCertificate: undefined, ...ready });
  process.stdout.write('  Watching for changes. Stop with Ctrl-C.\n\n');
  if (options.open) openBrowser(ready.setUpLink ?? ready.url);

  for await (const changed of changes) {
    if (changed === 'agent') await restartAgent(options, ready).catch(reportFailure);
    else await restartServer(options).then(printSetUpLink, reportFailure);
  }
});

/** @param {{ setUpLink?: string }} ready */
function printSetUpLink({ setUpLink }) {
  if (setUpLink !== undefined) process.stdout.write(`  First visit ${setUpLink}\n`);
}

/** @param {unknown} error */
function reportFailure(error) {
  if (!(error instanceof ScriptError) || stopping.signal.aborted) throw error;
  process.stderr.write(`${error.message}\n\nWaiting for the next change.\n`);
}

/** @param {LaunchOptions} options */
async function restartServer(options) {
  await setUpSources();
  return stage('start server', async () => {
    await stopServer();
    stopping.signal.throwIfAborted();
    server = startServerProcess({ ...options, isDevelopment: true }, () => {});
    const { child } = server;
    const ready = await server.ready;
    child.stderr?.pipe(process.stderr, { end: false });
    child.on('exit', () => {
      if (child.killed) return;
      process.stderr.write(
        `The server exited. Check ${join(options.data, 'server/log/server.log')}. It restarts on the next change.\n`,
      );
    });
    return ready;
  });
}

async function stopServer() {
  if (server !== undefined) await stopProcess(server.child);
}

/**
 * If the build fails, the previous agent keeps running.
 * @param {LaunchOptions} options
 * @param {{ agentUrl: string, serverKey: string }} endpoint
 */
async function restartAgent({ data, name }, { agentUrl, serverKey }) {
  await buildAgent();
  await stage('start agent', async () => {
    await agent?.stop();
    stopping.signal.throwIfAborted();
    agent = keepAgent({
      directory: join(data, 'agent'),
      name,
      server: agentUrl,
      serverKey,
      flags: JSON.parse(readFileSync(join(root, 'agent/v8-flags.json'), 'utf8')),
      onEnd: (reason) => process.stderr.write(`The agent exited: ${reason}.\n`),
    });
  });
}
