import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RolloutView } from '@/common/packs/rollout';
import { createConsoleClient } from '@/server/api/console/console-client';
import { until } from '../scripts/launched';
import { freePort } from '../services/support/service-program';
import { type Finding, type GoalOptions, none, noted } from './goal';
import { DemoSites, NGINX, siteText } from './support/demo-sites';
import { PlayedFleet } from './support/played-fleet';

export interface BadChangesOptions extends GoalOptions {
  readonly agents: number;
}

type Texts = Readonly<Record<string, string>>;

interface BadChange {
  readonly what: string;
  readonly files: Texts;
  /** The expected rollback reason from the server. */
  readonly reason: RegExp;
}

const scope = 'global';
const PATIENCE_MS = 600_000;
/** Minimum checks per node: memory and the site. */
const CHECKS = 2;

/** Why sites cannot be served or changed here. */
export function lacksSites(): string | undefined {
  if (process.getuid?.() !== 0) return 'needs root';
  return existsSync(NGINX) ? undefined : `needs ${NGINX}`;
}

const check = (what: string) =>
  `summary: Ours\ncritical_if: ${JSON.stringify(what)}\ninterval: 1s\nattempts: 1\n`;
const generator = 'summary: Ours\npath: /nowhere/ours\ntemplate: ours.tpl\n';

/** A rule that configures a site at an address. */
function siteRule(address: string, reload: readonly string[]): string {
  const file = { file: '{{parameters.site_file}}', content: siteText(address) };
  const rule = { name: 'address', 'file-content': file, post_commands: [reload] };
  return JSON.stringify({ summary: 'The site', mode: 'enforce', interval: '1s', rules: [rule] });
}

/** The healthy baseline revision. */
function goodFiles(reload: readonly string[]): Texts {
  const shipped = ['cpu', 'disks', 'load-average', 'memory'].map((name) => {
    // These would evaluate the lab host, which may be busy.
    return [`linux/checks/${name}.yaml`, 'enabled: false\n'] as const;
  });
  return {
    ...Object.fromEntries(shipped),
    'demo/checks/memory.yaml': check('{{collector.memory.memtotal}} < 1'),
    'demo/checks/site.yaml': check(
      'not check_tcp({{parameters.site_host}}, {{parameters.site_port}}, 2)',
    ),
    'demo/compliance/site.yaml': siteRule('{{parameters.site_address}}', reload),
  };
}

function badChanges(reload: readonly string[]): readonly BadChange[] {
  return [
    {
      what: 'a check that turns red',
      files: { 'demo/checks/memory.yaml': check('{{collector.memory.memtotal}} > 1') },
      reason: /demo\.memory is critical/,
    },
    {
      what: 'a template that cannot be read',
      files: {
        'demo/generators/ours.yaml': generator,
        'demo/generators/templates/ours.tpl': '{% if %}',
      },
      reason: /revision rejected: .*ours/,
    },
    {
      what: 'a template that does not render',
      files: {
        'demo/generators/ours.yaml': generator,
        'demo/generators/templates/ours.tpl': '{{ 1 / ({{collector.memory.memtotal}} * 0) }}',
      },
      reason: /the rule “ours” of demo\.generators\.ours fails/,
    },
    {
      what: 'a rule that breaks a service',
      files: { 'demo/compliance/site.yaml': siteRule('{{parameters.site_host}}:81', reload) },
      reason: /demo\.site is critical/,
    },
  ];
}

/**
 * Pushes bad changes to the demo fleet without specifying waves. Each must stop at the first wave
 * and be rolled back automatically.
 */
export async function runBadChanges(options: BadChangesOptions): Promise<Finding[]> {
  const { folder, agents, say } = options;
  const fleet = await PlayedFleet.start(folder, agents, say);
  const sites = new DemoSites(folder, await freePort(), fleet.agents);
  try {
    await sites.open();
    const pushing = new Pushing(folder, fleet);
    await pushing.toAll(goodFiles(sites.reload));
    say('all run what is good');
    const findings: Finding[] = [noted('agents', String(agents))];
    for (const bad of badChanges(sites.reload)) {
      findings.push(...(await pushing.bad(bad)));
      findings.push(none('  sites that do not answer after it', (await sites.broken()).length));
      say(`${bad.what}: over`);
      if (options.isOver()) break;
    }
    return findings;
  } finally {
    await sites.close();
    await fleet.stop();
  }
}

class Pushing {
  readonly #folder: string;
  readonly #fleet: PlayedFleet;
  readonly #api: ReturnType<typeof createConsoleClient>['api'];

  constructor(folder: string, fleet: PlayedFleet) {
    this.#folder = folder;
    this.#fleet = fleet;
    this.#api = createConsoleClient(join(folder, 'server'), 'lab').api;
  }

  async toAll(files: Texts): Promise<void> {
    await this.#push('Good', files, {});
    await this.#settled();
    const isHealthy = async () => {
      const { rows } = await this.#api.nodes.list.query({ pageSize: 100 });
      return rows.every(({ checks: { ok, ...others } }) => {
        return ok >= CHECKS && Object.values(others).every((count) => count === 0);
      });
    };
    await until('all checks are well', isHealthy, PATIENCE_MS);
  }

  async bad({ what, files, reason }: BadChange): Promise<Finding[]> {
    const before = await this.#texts();
    const startedMs = performance.now();
    const revision = await this.#push(what, files, { rollout: {} });
    const last = async () => (await this.#api.rollouts.list.query({ scope }))[0];
    const isUndone = async () => (await last())?.state === 'undone';
    await until(`${what} is undone`, isUndone, PATIENCE_MS);
    const undoneMs = performance.now() - startedMs;
    const rollout = (await last()) as RolloutView;
    await this.#settled();
    const settledMs = performance.now() - startedMs;
    const had = this.#fleet.agents.filter(({ name }) => this.#ran(name, revision)).length;
    const isBack = (await this.#texts()) === before;
    return [
      {
        ...{ what, figure: rollout.reason.slice(0, 120), threshold: `${reason}` },
        met: reason.test(rollout.reason),
      },
      {
        ...{
          what: '  nodes that were handed it',
          figure: `${rollout.nodes.length}`,
          threshold: '1',
        },
        met: rollout.nodes.length === 1 && rollout.wave === 1 && had <= 1,
      },
      noted('  undone after', seconds(undoneMs)),
      noted('  all run what was good after', seconds(settledMs)),
      none('  files that are not as before', isBack ? 0 : 1),
    ];
  }

  async #push(reason: string, files: Texts, how: { rollout?: object }): Promise<number> {
    const { packs } = this.#api;
    const { revision: base } = await packs.files.query({ scope });
    const changes = Object.entries(files).map(([path, text]) => ({ path, text }));
    return (await packs.push.mutate({ scope, base, reason, changes, skipValidation: true, ...how }))
      .revision;
  }

  /** Waits until every node runs the newest revision. */
  async #settled(): Promise<void> {
    const { packs } = this.#api;
    await until(
      'all run the newest',
      async () => {
        const { revision } = await packs.files.query({ scope });
        const nodes = await packs.nodes.query({ scope });
        const { length } = this.#fleet.agents;
        return nodes.length === length && nodes.every((node) => node.revision === revision);
      },
      PATIENCE_MS,
    );
  }

  async #texts(): Promise<string> {
    const { files } = await this.#api.packs.files.query({ scope });
    return JSON.stringify(files.map(({ path, text }) => [path, text]));
  }

  /** Whether a node ever applied a revision, according to its log. */
  #ran(name: string, revision: number): boolean {
    const log = readFileSync(join(this.#folder, 'demo', name, 'log/packs.log'), 'utf8');
    return log
      .split('\n')
      .some(
        (line) => line.includes('server packs applied') && line.includes(`"revision":${revision}`),
      );
  }
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
