import { join, resolve } from 'node:path';
// A default import, so that a Node.js without `parseArgs` reaches the version check.
import util from 'node:util';
import { userDataDirectory } from '../../common/node/install-layout.mjs';
import { SITE_SIZE } from './demo/demo-names.mjs';
import { isCheckout, root } from './set-up.mjs';
import { ScriptError } from './stages.mjs';

const DEFAULT_DATA = isCheckout ? join(root, 'var') : userDataDirectory(process.env);

export const USAGE = `Usage: ${isCheckout ? 'npm start --' : 'opsbro start'} [options]

Run the server, the dashboard and a local agent.

  Option          Description                      Variable      Default
  --port <port>   Port to listen on                OPSBRO_PORT   7788
  --host <addr>   Address to listen on             OPSBRO_HOST   127.0.0.1
  --data <dir>    Data directory                   OPSBRO_DATA   ${isCheckout ? './var' : DEFAULT_DATA}
  --name <name>   Node name of this machine        OPSBRO_NAME   the hostname
  --agent <mode>  Local agent: on, off, existing   OPSBRO_AGENT  on
  --demo [n]      Run a demo site in a temporary data directory; with n, add 2 to 100 agents to the usual one
  --open          Open the dashboard in a browser  OPSBRO_OPEN=1
  --help          Show this help
`;

/**
 * @typedef {object} LaunchOptions
 * @property {string} port
 * @property {string} host
 * @property {string} data absolute; empty for the temporary directory of an isolated demo
 * @property {string} name empty for the host name
 * @property {string} agent `on`, `off`, or `existing` for only an agent that has run before
 * @property {number} demo agents of the demonstration; 0 for none
 * @property {boolean} isIsolatedDemo `--demo` without a number
 * @property {boolean} open
 * @property {boolean} help
 */

/**
 * Reads the flags, falling back to the environment.
 * @param {readonly string[]} words
 * @returns {LaunchOptions}
 */
export function launchOptions(words) {
  const { env } = process;
  const isBareDemo = (/** @type {string} */ word, /** @type {number} */ at) =>
    word === '--demo' && /^-\D/.test(words[at + 1] ?? '--');
  const flags = parse(words.filter((word, at) => !isBareDemo(word, at)));
  /** @type {(flag: string | undefined, variable: string | undefined, usual: string) => string} */
  // An empty variable counts as unset.
  const option = (flag, variable, usual) => flag ?? (variable || usual);
  const port = option(flags.port, env.OPSBRO_PORT, '7788');
  if (!/^\d{1,5}$/.test(port) || Number(port) > 65_535) {
    const name = flags.port === undefined ? 'OPSBRO_PORT' : '--port';
    throw new ScriptError(
      `${name}: expected a port from 0 to 65535, found ${JSON.stringify(port)}.\n\n${USAGE}`,
    );
  }
  const demo = flags.demo ?? '0';
  if (!/^\d{1,3}$/.test(demo) || (demo !== '0' && (Number(demo) < 2 || Number(demo) > 100))) {
    throw new ScriptError(
      `--demo: expected a number of agents from 2 to 100, found ${JSON.stringify(demo)}.\n\n${USAGE}`,
    );
  }
  const options = {
    port,
    agent: agentMode(flags.agent),
    demo: Number(demo),
    host: option(flags.host, env.OPSBRO_HOST, '127.0.0.1'),
    data: resolve(option(flags.data, env.OPSBRO_DATA, DEFAULT_DATA)),
    name: option(flags.name, env.OPSBRO_NAME, ''),
    open: flags.open === true || env.OPSBRO_OPEN === '1',
    help: flags.help === true,
    isIsolatedDemo: false,
  };
  return words.some(isBareDemo) ? isolatedDemoOptions(options, flags) : options;
}

/**
 * @param {LaunchOptions} options
 * @param {{ data?: string, agent?: string }} flags
 * @returns {LaunchOptions}
 */
function isolatedDemoOptions(options, { data, agent = 'off' }) {
  const directory = data === undefined ? '' : options.data;
  return { ...options, demo: SITE_SIZE, isIsolatedDemo: true, agent, data: directory };
}

/** @param {string | undefined} flag */
function agentMode(flag) {
  const mode = flag ?? (process.env.OPSBRO_AGENT || 'on');
  if (['on', 'off', 'existing'].includes(mode)) return mode;
  const name = flag === undefined ? 'OPSBRO_AGENT' : '--agent';
  throw new ScriptError(
    `${name}: expected on, off or existing, found ${JSON.stringify(mode)}.\n\n${USAGE}`,
  );
}

/** @param {readonly string[]} words */
function parse(words) {
  try {
    const { values } = util.parseArgs({
      args: [...words],
      options: {
        port: { type: 'string', short: 'p' },
        host: { type: 'string' },
        data: { type: 'string' },
        name: { type: 'string' },
        agent: { type: 'string' },
        demo: { type: 'string' },
        open: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    });
    return values;
  } catch (error) {
    throw new ScriptError(`${/** @type {Error} */ (error).message}\n\n${USAGE}`);
  }
}
