import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { AppError, messageOf } from '@/common/base/errors';
import { VERSION } from '@/common/base/version';
import { createLogOutput, type LogOutput } from '@/common/node/log-output';
import { projectDirectoryOf } from '@/common/node/project-directory';
import { startFailure } from '@/common/node/start-failure';
import { systemClock } from '@/common/node/system-clock';
import { type ServerConfig, serverConfig } from './env';
import { refuseOriginPath } from './env-warnings';
import { createLauncherLink } from './launcher-link';
import { type RunningServer, startServer } from './server';

const EXIT_FAILED = 1;
const EXIT_CONFIGURATION = 78;
const STOP_MS_MAX = 10_000;

async function main(): Promise<void> {
  const config = serverConfig();
  refuseOriginPath(config.warnings, config.dataDirectory);
  const output = openLog(config);
  const { log } = output;
  for (const reason of config.warnings) log.warn('ignored setting', { reason });
  const launcher = createLauncherLink();
  let running: RunningServer | undefined;
  let stopping = false;

  async function stop(reason: string, exitCode: number): Promise<void> {
    if (stopping) return;
    stopping = true;
    log.info('stopping', { reason });
    setTimeout(() => process.exit(EXIT_FAILED), STOP_MS_MAX).unref();
    await running?.close();
    log.info('stopped');
    await output.close();
    process.exit(exitCode);
  }

  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.on(signal, () => void stop(signal, 0));
  }
  process.on('SIGHUP', () => void running?.reloadTls());
  process.on('uncaughtException', (error) => {
    log.error('uncaught', { reason: messageOf(error), error });
    void stop('uncaught exception', EXIT_FAILED);
  });
  process.on('unhandledRejection', (error) => {
    log.error('unhandled rejection', { reason: messageOf(error), error });
  });
  launcher.onGone(() => void stop('launcher exited', 0));

  running = await startServer(config, {
    clock: systemClock,
    log,
    version: VERSION,
    projectDirectory: projectDirectoryOf(dirname(fileURLToPath(import.meta.url))),
    onListening: (url) => launcher.send({ kind: 'listening', url }),
    onStep: (step) => launcher.send({ kind: 'step', step }),
    onFatal: (error) => {
      log.error('database lost', { reason: messageOf(error) });
      void stop('database lost', EXIT_FAILED);
    },
  });
  const { url, port, requests, onTrigger } = running;
  log.info('ready', { url, version: VERSION });
  launcher.serve(requests);
  onTrigger((request) => launcher.send({ kind: 'wish', wish: request }));
  const setUpLink = await running.setUpLink();
  const { serverKey, agentUrl, ownCertificate } = running;
  launcher.send({ kind: 'ready', url, port, setUpLink, serverKey, agentUrl, ownCertificate });
}

function openLog({ dataDirectory, logLevel }: ServerConfig): LogOutput {
  try {
    return createLogOutput('server', {
      clock: systemClock,
      level: logLevel,
      directory: join(dataDirectory, 'server/log'),
    });
  } catch (error) {
    throw startFailure(error, dataDirectory);
  }
}

main().catch((error: unknown) => {
  createLauncherLink().send({ kind: 'failed', message: messageOf(error) });
  if (!AppError.is(error))
    process.stderr.write(`${error instanceof Error ? error.stack : error}\n`);
  process.exit(AppError.is(error) && error.code === 'INVALID' ? EXIT_CONFIGURATION : EXIT_FAILED);
});
