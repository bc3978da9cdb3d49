import { stage } from '../stages.mjs';
import { startDemoFleet } from './demo-fleet.mjs';
import { INCIDENTS, ORDER_INCIDENT } from './demo-incidents.mjs';
import { DemoPlay } from './demo-play.mjs';
import { SHOP_INCIDENTS, ShopStory } from './shop-story.mjs';
import { openSiteDirectory } from './site-directory.mjs';

/** @typedef {Omit<import('./demo-fleet.mjs').DemoFleetOptions, 'say' | 'hasShop'>} DemoOptions */
/** @typedef {import('../server-process.mjs').ServerProcess} ServerProcess */

/** `npm start -- --demo`: a small site on this host, with incidents on demand. */
export class Demo {
  /** @type {import('./demo-fleet.mjs').DemoAgent[]} */
  #agents = [];
  /** @type {DemoPlay | undefined} */
  #play;
  /** @type {ShopStory | undefined} */
  #story;
  /** @type {{ isPlaying: boolean, happening: import('./demo-play.mjs').Happening[] }} */
  #progress = { isPlaying: false, happening: [] };
  #problem = '';
  #isOver = false;

  /** @param {DemoOptions & { server: ServerProcess }} options */
  async start(options) {
    const { server } = options;
    const show = () => this.#show(server, options.demo);
    await stage('demo', async (report) => {
      const site = openSiteDirectory(options.data);
      this.#story = await ShopStory.open({ ...options, site }, show);
      const hasShop = this.#story !== undefined;
      for await (const agent of startDemoFleet({ ...options, site, hasShop, say: report })) {
        this.#agents.push(agent);
        if (this.#isOver) return;
      }
      // The dashboard is the place to find out why, so it still starts.
      await this.#story?.begin(this.#agents, report).catch((error) => {
        this.#problem = error.message;
      });
      report(summaryOf(this.#agents));
    });
    if (this.#isOver) return;
    this.#play = new DemoPlay(this.#agents, {
      log,
      after(delayMs, act) {
        const timer = setTimeout(act, delayMs);
        return () => clearTimeout(timer);
      },
      show: (progress) => {
        this.#progress = progress;
        show();
      },
    });
    server.onTrigger((wish) => {
      if ('cause' in wish) this.#cause(wish.cause);
      else this.#play?.play(wish.isPlaying);
    });
  }

  /** @returns {string} the demo's lines below the dashboard's address */
  describe() {
    const dns = this.#agents[0]?.dns;
    if (dns === undefined) return '';
    if (this.#story === undefined)
      return '  Demo shop   Not deployed, because this server has other packs. Use --demo without a number.\n';
    const problem = this.#problem && `              Its set-up is incomplete: ${this.#problem}\n`;
    const lookup = `dig @${dns.address} -p ${dns.port} +short shop.service.opsbro`;
    return `  Demo shop   ${this.#story.url}\n${problem}  Demo DNS    ${lookup}\n`;
  }

  async stop() {
    this.#isOver = true;
    this.#play?.stop();
    // Agents first, or they would report the shop as down.
    await Promise.all(this.#agents.map((agent) => agent.stop()));
    this.#story?.close();
  }

  /** @param {string} name */
  #cause(name) {
    if (this.#story === undefined || !SHOP_INCIDENTS.some((one) => one.name === name))
      return this.#play?.cause(name);
    this.#story.cause(name).catch((error) => log(`Failed to simulate ${name}: ${error.message}`));
  }

  /** @param {ServerProcess} server @param {number} agents */
  #show(server, agents) {
    const story = this.#story;
    const { isPlaying, happening } = this.#progress;
    const incidents = [...(story === undefined ? [ORDER_INCIDENT] : SHOP_INCIDENTS), ...INCIDENTS];
    server.demonstrate({
      ...{ agents, isPlaying, siteUrl: story?.url },
      incidents: incidents.map(({ name, title }) => ({ name, title })),
      happening: [...(story?.happening() ?? []), ...happening].slice(0, 32),
    });
  }
}

/** @param {string} words */
function log(words) {
  process.stdout.write(`  ${new Date().toTimeString().slice(0, 8)}  ${words}\n`);
}

/** @param {readonly import('./demo-fleet.mjs').DemoAgent[]} agents @returns {string} */
function summaryOf(agents) {
  const bytes = agents.reduce((sum, agent) => sum + agent.memoryBytes(), 0);
  const memory = bytes === 0 ? '' : `, using ${Math.round(bytes / 1_000_000)} MB of memory`;
  return `${agents.length} agents${memory}`;
}
