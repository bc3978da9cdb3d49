import { stage } from '../stages.mjs';
import { startDemoFleet } from './demo-fleet.mjs';
import { INCIDENTS } from './demo-incidents.mjs';
import { DemoPlay } from './demo-play.mjs';

const OFFERED = INCIDENTS.map(({ name, title }) => ({ name, title }));

/** @typedef {Omit<import('./demo-fleet.mjs').DemoFleetOptions, 'say'>} DemoOptions */

/** `npm start -- --demo`: a local fleet with automatic and on-demand incidents. */
export class Demo {
  /** @type {import('./demo-fleet.mjs').DemoAgent[]} */
  #agents = [];
  /** @type {DemoPlay | undefined} */
  #play;
  #isOver = false;

  /** @param {DemoOptions & { server: import('../server-process.mjs').ServerProcess }} options */
  async start(options) {
    await stage('demo', async (report) => {
      for await (const agent of startDemoFleet({ ...options, say: report })) {
        this.#agents.push(agent);
        if (this.#isOver) return;
      }
    });
    if (this.#isOver) return;
    printFleet(this.#agents);
    const play = playOn(this.#agents, options.server);
    this.#play = play;
    options.server.onTrigger((wish) => {
      if ('cause' in wish) play.cause(wish.cause);
      else play.play(wish.isPlaying);
    });
  }

  async stop() {
    this.#isOver = true;
    this.#play?.stop();
    await Promise.all(this.#agents.map((agent) => agent.stop()));
  }
}

/**
 * @param {readonly import('./demo-fleet.mjs').DemoAgent[]} agents
 * @param {Pick<import('../server-process.mjs').ServerProcess, 'demonstrate'>} server
 */
function playOn(agents, server) {
  return new DemoPlay(agents, {
    log(words) {
      const time = new Date().toTimeString().slice(0, 8);
      process.stdout.write(`  ${time}  ${words}\n`);
    },
    after(delayMs, act) {
      const timer = setTimeout(act, delayMs);
      return () => clearTimeout(timer);
    },
    show: (progress) =>
      server.demonstrate({ agents: agents.length, incidents: OFFERED, ...progress }),
  });
}

/** @param {readonly import('./demo-fleet.mjs').DemoAgent[]} agents */
function printFleet(agents) {
  const bytes = agents.reduce((sum, agent) => sum + agent.memoryBytes(), 0);
  const memory = bytes === 0 ? '' : `, using ${Math.round(bytes / 1_000_000)} MB of memory`;
  process.stdout.write(
    `\n  ${agents.length} demo agents are running on this host${memory}. One incident is simulated every minute:\n\n`,
  );
}
