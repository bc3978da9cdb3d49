import { setTimeout as sleep } from 'node:timers/promises';
import { ScriptError } from '../stages.mjs';
import { consoleApi } from './console-api.mjs';
import { SITE_ZONE } from './demo-names.mjs';
import {
  BANNER_KEY,
  BROKEN_RELEASE,
  balancerFiles,
  MANIFEST,
  MANIFEST_PATH,
  monitorFiles,
  PORT_RULE,
  releaseFiles,
  shopFiles,
} from './shop-pack.mjs';
import { moveToWrongPort, openShopSite } from './shop-site.mjs';

const POLL_MS = 500;
const STEP_MS_MAX = 180_000;
/** How long the banner shows the outcome of a rollout. */
const OUTCOME_MS = 120_000;
const scope = 'global';
const LOCK = 'shop-scheduler';

/** @typedef {import('./demo-play.mjs').Happening} Happening */
/** @typedef {import('./shop-pack.mjs').Files} Files */
/** @typedef {readonly { name: string, nodeId: string, holdLock: (name: string) => void }[]} Agents */

/** The names are inputs of `demo.trigger`. */
export const SHOP_INCIDENTS = [
  { name: 'check', title: 'Misconfigure a web node' },
  { name: 'deploy', title: 'Deploy a broken release' },
];

/** Configures the shop through the API, as a user would, and causes its incidents. */
export class ShopStory {
  #api;
  #site;
  #onChange;
  /** @type {Agents} */
  #agents = [];
  /** @type {string | undefined} */
  #rolloutText;
  #isDeploying = false;
  #alertPath = '/alerts';
  /** @type {NodeJS.Timeout | undefined} */
  #outcomeTimer;

  /**
   * @param {{ data: string, site: string, demo: number }} options
   * @param {() => void} onChange called when `happening()` may have changed
   * @returns {Promise<ShopStory | undefined>} undefined if the server has a user's packs
   */
  static async open(options, onChange) {
    const api = consoleApi(options.data);
    const { texts } = await deployed(api);
    if (texts.size > 0 && texts.get(MANIFEST_PATH) !== MANIFEST) return undefined;
    return new ShopStory(api, await openShopSite(options, onChange), onChange);
  }

  /**
   * @param {import('./console-api.mjs').ConsoleApi} api
   * @param {import('./shop-site.mjs').ShopSite} site
   * @param {() => void} onChange
   */
  constructor(api, site, onChange) {
    this.#api = api;
    this.#site = site;
    this.#onChange = onChange;
  }

  /** @returns {string} */
  get url() {
    return this.#site.balancer.url;
  }

  /** The canary stays healthy, so that a broken release shows there. */
  get #victim() {
    return this.#site.nodes[1] ?? this.#site.nodes[0];
  }

  /**
   * Each step waits for the one before, so that the set-up raises no alert.
   * @param {Agents} agents the load balancer first
   * @param {(detail: string) => void} report
   */
  async begin(agents, report) {
    this.#agents = agents;
    const api = this.#api;
    const { directory, nodes, backendsPath, balancer } = this.#site;
    /** @param {string} step @param {() => Promise<unknown>} isDone */
    const waitFor = (step, isDone) => {
      report(step);
      return until(step, isDone);
    };
    const key = { nodeId: agents[0]?.nodeId, key: BANNER_KEY };
    await api.mutate('zones.switchDns', { name: SITE_ZONE, isOn: true });
    // Raft needs three nodes, which the smallest demos lack.
    const hasRaft = nodes.length >= 2;
    if (hasRaft) await api.mutate('zones.switchRaft', { name: SITE_ZONE, isOn: true });
    await waitFor('joining the cluster', async () => {
      if ((await api.query('kv.get', key)) !== null) return true;
      return api.mutate('kv.put', { ...key, value: 'Free delivery this week' });
    });
    await waitFor('deploying the shop', async () => {
      await this.#deploy('Add the shop', shopFiles(directory, nodes));
      /** @type {{ members: { state: string }[] }} */
      const { members } = await api.query('compliance.rule', PORT_RULE);
      const compliant = members.filter(({ state }) => state === 'compliant');
      const serving = await api.query('roles.resolve', { role: 'shop' });
      return compliant.length === nodes.length && serving.length === nodes.length;
    });
    await this.#deploy('Generate the backend list', balancerFiles(backendsPath));
    await waitFor('generating backends', async () => balancer.backends().length === nodes.length);
    await this.#deploy('Monitor the shop', monitorFiles(this.url, this.#site.https?.target));
    if (hasRaft) agents[0]?.holdLock(LOCK);
    if (nodes.length < 2) return;
    report(`misconfiguring ${this.#victim?.name}`);
    await this.#misconfigure();
    await waitFor('updating backends', async () => balancer.backends().length < nodes.length);
  }

  /** @param {string} name one of `SHOP_INCIDENTS` */
  cause(name) {
    return name === 'deploy' ? this.#deployBrokenRelease() : this.#misconfigure();
  }

  /** @returns {Happening[]} */
  happening() {
    const moved = this.#site.nodes
      .filter(({ port, server }) => server.port !== undefined && server.port !== port)
      .map(({ name }) => ({
        nodeId: this.#agents.find((agent) => agent.name === name)?.nodeId ?? null,
        name,
        words: 'was edited by hand and left the shop service',
        link: { path: this.#alertPath, label: 'Find the cause' },
      }));
    const words = this.#rolloutText;
    if (words === undefined) return moved;
    const link = { path: '/deployments', label: 'See the deployment' };
    return [...moved, { nodeId: null, name: `release ${BROKEN_RELEASE}`, words, link }];
  }

  close() {
    clearTimeout(this.#outcomeTimer);
    this.#site.close();
  }

  async #misconfigure() {
    const victim = this.#victim;
    if (victim === undefined || victim.server.port !== victim.port) return;
    this.#alertPath = '/alerts';
    await moveToWrongPort(victim);
    const { id } = await until('waiting for the alert', async () => {
      /** @type {{ rows: { id: string, check: string | null }[] }} */
      const { rows } = await this.#api.query('alerts.list', {});
      return rows.find(({ check }) => check === 'shop.availability');
    });
    this.#alertPath = `/alerts/${id}`;
    this.#onChange();
    await until('waiting for the audit', async () => {
      const { driftedRules } = await this.#api.query('alerts.one', { id });
      return driftedRules.length > 0;
    });
  }

  async #deployBrokenRelease() {
    if (this.#isDeploying) return;
    this.#isDeploying = true;
    clearTimeout(this.#outcomeTimer);
    try {
      // A manual run gives the canary a remediation slot, which could otherwise be minutes away.
      const canary = { nodeId: this.#agents[1]?.nodeId, rules: 'shop.release' };
      await this.#api.mutate('compliance.enforce', canary).catch(() => undefined);
      const files = releaseFiles(this.#site.directory, BROKEN_RELEASE);
      const rollout = { waves: ['canary', 'all'], holdMs: 60_000 };
      const revision = await this.#deploy(`Release ${BROKEN_RELEASE}`, files, rollout);
      this.#showRollout('is broken, and is being deployed to its canary');
      const { state } = await until('the rollout', async () => {
        /** @type {{ revision: number, state: string, unconfirmedRollbacks: number }[]} */
        const all = await this.#api.query('rollouts.list', { scope });
        const ended = all.filter((one) => one.state === 'done' || one.state === 'undone');
        return ended.find((one) => one.revision === revision && !one.unconfirmedRollbacks);
      });
      this.#showRollout(state === 'undone' ? 'was rolled back' : undefined);
    } finally {
      this.#isDeploying = false;
      this.#outcomeTimer = setTimeout(() => this.#showRollout(undefined), OUTCOME_MS);
    }
  }

  /** @param {string | undefined} text */
  #showRollout(text) {
    this.#rolloutText = text;
    this.#onChange();
  }

  /**
   * Deploys the files that differ.
   * @param {string} reason
   * @param {Files} files
   * @param {object} [rollout]
   * @returns {Promise<number>} the revision
   */
  async #deploy(reason, files, rollout) {
    const { revision: base, texts } = await deployed(this.#api);
    const changes = Object.entries(files)
      .filter(([path, text]) => texts.get(path) !== text)
      .map(([path, text]) => ({ path, text }));
    if (changes.length === 0) return base;
    const push = { scope, base, reason, changes, rollout };
    return (await this.#api.mutate('packs.push', push)).revision;
  }
}

/**
 * @param {import('./console-api.mjs').ConsoleApi} api
 * @returns {Promise<{ revision: number, texts: Map<string, string> }>}
 */
async function deployed(api) {
  /** @type {{ revision: number, files: { path: string, text: string }[] }} */
  const { revision, files } = await api.query('packs.files', { scope });
  return { revision, texts: new Map(files.map(({ path, text }) => [path, text])) };
}

/**
 * Repeats an attempt until its result is truthy. It may fail while the agents start.
 * @template Result
 * @param {string} step
 * @param {() => Promise<Result>} attempt
 * @returns {Promise<NonNullable<Result>>}
 */
async function until(step, attempt) {
  const endMs = performance.now() + STEP_MS_MAX;
  let failure = '';
  while (performance.now() < endMs) {
    try {
      const result = await attempt();
      if (result) return result;
      failure = '';
    } catch (error) {
      failure = `: ${/** @type {Error} */ (error).message}`;
    }
    await sleep(POLL_MS);
  }
  throw new ScriptError(`timed out after ${STEP_MS_MAX / 1_000} s of ${step}${failure}`);
}
