import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isCheckout, root } from './set-up.mjs';
import { ScriptError } from './stages.mjs';

const STDERR_LENGTH_MAX = 4_000;

/** The image and `compose.yaml` declare their own. See common/admin/installation.ts. */
export const installation =
  process.env.OPSBRO_INSTALLATION || (isCheckout ? 'checkout' : 'package');

/**
 * @typedef {object} ServerProcess
 * @property {import('node:child_process').ChildProcess} child
 * @property {Promise<string>} listening the address, once the port accepts requests
 * @property {Promise<{ url: string, port: number, agentUrl: string, serverKey: string, setUpLink?: string, ownCertificate?: string }>} ready
 * @property {(publicKey: string, hostname: string, zone?: string) => Promise<string>} enrol gives the node's id
 * @property {(told: object) => void} demonstrate see common/admin/demonstration.ts
 * @property {(listener: (wish: { cause: string } | { isPlaying: boolean }) => void) => void} onTrigger subscribes to demo requests
 */

/**
 * Starts the server and listens for its IPC messages.
 * @param {import('./launch-options.mjs').LaunchOptions & { isDevelopment?: boolean }} options
 * @param {(step: string) => void} onStep reports startup progress
 * @returns {ServerProcess}
 */
export function startServerProcess({ port, host, data, isDevelopment = false }, onStep) {
  const flags = JSON.parse(readFileSync(join(root, 'server/v8-flags.json'), 'utf8'));
  const malloc = JSON.parse(readFileSync(join(root, 'server/malloc-settings.json'), 'utf8'));
  // The production memory flags do not suit the page compiler.
  const words = isDevelopment
    ? ['--import', 'tsx', 'server/main.ts']
    : [...flags, 'dist/server/main.mjs'];
  const child = spawn(process.execPath, words, {
    cwd: root,
    env: {
      ...malloc,
      ...process.env,
      NODE_ENV: isDevelopment ? 'development' : 'production',
      NEXT_TELEMETRY_DISABLED: '1',
      OPSBRO_PORT: port,
      OPSBRO_HOST: host,
      OPSBRO_DATA: data,
      OPSBRO_INSTALLATION: installation,
    },
    // A separate process group, so that only the launcher gets Ctrl-C and can shut down in order.
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  let stderr = '';
  child.stderr?.setEncoding('utf8').on('data', (text) => {
    stderr = (stderr + text).slice(-STDERR_LENGTH_MAX);
  });

  /** @param {string} kind @returns {Promise<any>} */
  const nextMessage = (kind) =>
    new Promise((resolve, reject) => {
      /** @param {any} message */
      const listener = (message) => {
        if (message.kind === kind) settle(() => resolve(message));
        if (message.kind === 'failed') settle(() => reject(new ScriptError(message.message)));
      };
      /** @param {number | null} code @param {string | null} signal */
      const end = (code, signal) => {
        const log = join(data, 'server/log/server.log');
        const how = signal === null ? `with code ${code}` : `on signal ${signal}`;
        const words = `The server exited ${how}. Check ${log}.\n${stderr.trim()}`;
        settle(() => reject(new ScriptError(words)));
      };
      /** @param {() => void} act */
      const settle = (act) => {
        child.off('message', listener);
        child.off('exit', end);
        act();
      };
      child.on('message', listener);
      child.on('exit', end);
    });
  child.on('message', (/** @type {any} */ message) => {
    if (message.kind === 'step') onStep(message.step);
  });

  const listening = nextMessage('listening').then(({ url }) => url);
  const ready = nextMessage('ready');
  for (const promise of [listening, ready]) promise.catch(() => {});
  return { child, listening, ready, ...requestsOf(child, nextMessage) };
}

/**
 * IPC requests to the server.
 * @param {import('node:child_process').ChildProcess} child
 * @param {(kind: string) => Promise<any>} nextMessage
 * @returns {Omit<ServerProcess, 'child' | 'listening' | 'ready'>}
 */
function requestsOf(child, nextMessage) {
  return {
    async enrol(publicKey, hostname, zone = '') {
      const enrolled = nextMessage('enrolled');
      child.send({ kind: 'enrol', publicKey, hostname, zone });
      return (await enrolled).nodeId;
    },
    demonstrate(shown) {
      if (child.connected) child.send({ kind: 'demonstrate', told: shown });
    },
    onTrigger(listener) {
      child.on('message', (/** @type {any} */ message) => {
        if (message.kind === 'wish') listener(message.wish);
      });
    },
  };
}
