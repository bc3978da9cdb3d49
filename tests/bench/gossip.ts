/**
 * Compares gossip with Serf, as processes on one host in the same run.
 *
 *     npm run bench -- gossip --agents 3,10,30,50
 *
 * Takes about 80 seconds per implementation and size after convergence. OpsBro runs only gossip,
 * built and started like the agent, encrypted and signed. Serf is Debian's build, unencrypted. They
 * run in sequence in a private network namespace, which needs root and iproute2. Lower is better
 * for all figures. `--plain` adds SWIM without Lifeguard, and `--only opsbro` skips the others. A
 * timeout is reported and gives exit code 1.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { cpus, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { build } from 'esbuild';
import { agentBundle, sizePlugins } from '../../scripts/lib/agent-bundle.mjs';
import { type Kind, ours, serf } from './gossip/fleet';
import { type Figures, measure } from './gossip/measures';

const { values } = parseArgs({
  options: {
    agents: { type: 'string', default: '3,10,30,50' },
    kills: { type: 'string', default: '2' },
    events: { type: 'string', default: '5' },
    only: { type: 'string' },
    plain: { type: 'boolean', default: false },
    inside: { type: 'boolean', default: false },
  },
});

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

async function buildProcess(folder: string): Promise<string> {
  const outfile = join(folder, 'gossip-process.mjs');
  await build({
    ...agentBundle,
    entryPoints: [join(import.meta.dirname, 'gossip/gossip-process.ts')],
    outfile,
    format: 'esm',
    banner: {
      js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);",
    },
    plugins: sizePlugins(),
  });
  return outfile;
}

function print(figures: readonly (readonly [Kind, Figures])[]): void {
  const names = [...new Set(figures.flatMap(([, of]) => Object.keys(of)))];
  const [[first, yardstick] = []] = figures;
  for (const name of names) {
    say(`  ${name}`);
    for (const [kind, of] of figures) {
      const found = of[name] ?? [];
      const share = kind === first ? '' : ratio(found, yardstick?.[name] ?? []);
      const beside = share === '' ? '' : `  ${share} of ${first?.name}'s`;
      say(`    ${kind.name.padEnd(12)} ${text(found).padEnd(36)}${beside}`.trimEnd());
    }
  }
}

function text(found: readonly number[]): string {
  const at = (share: number) => figureText(atShare(found, share));
  return found.length < 2 ? at(0) : `p50 ${at(0.5)}, min ${at(0)}, max ${at(1)}`;
}

function figureText(figure: number | undefined): string {
  if (figure === undefined) return 'not measured';
  return figure === Number.POSITIVE_INFINITY ? 'never' : figure.toFixed(3);
}

/** Ratio of the medians; blank if there is nothing to compare. */
function ratio(ours: readonly number[], theirs: readonly number[]): string {
  const share = (atShare(ours, 0.5) ?? Number.NaN) / (atShare(theirs, 0.5) ?? Number.NaN);
  return Number.isFinite(share) ? share.toFixed(2) : '';
}

/** Interpolates linearly, so the median of two kills lies between them. */
function atShare(found: readonly number[], share: number): number | undefined {
  const sorted = [...found].sort((one, other) => one - other);
  const place = (sorted.length - 1) * share;
  const below = sorted[Math.floor(place)];
  const above = sorted[Math.ceil(place)];
  if (below === undefined || above === undefined || below === above) return below;
  return below + (above - below) * (place % 1);
}

/** @returns the number of timeouts */
async function compare(kinds: readonly Kind[], count: number): Promise<number> {
  const [load = 0] = loadavg();
  say(`${count} agents, ${new Date().toISOString()}, load ${load.toFixed(1)} of ${cpus().length}`);
  const figures: [Kind, Figures][] = [];
  let misses = 0;
  for (const kind of kinds) {
    const startedMs = performance.now();
    const rounds = { events: Number(values.events), kills: Number(values.kills) };
    const measured = await measure(kind, count, rounds, (line) => {
      const seconds = ((performance.now() - startedMs) / 1_000).toFixed(0);
      say(`  ${seconds.padStart(4)} s  ${kind.name}: ${line}`);
    });
    figures.push([kind, measured.figures]);
    misses += measured.misses;
  }
  print(figures);
  return misses;
}

async function main(): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'opsbro-bench-gossip-'));
  try {
    const program = await buildProcess(folder);
    const kinds = [serf(), ours(program, folder, 'lan')];
    if (values.plain) kinds.push(ours(program, folder, 'plain'));
    const chosen = kinds.filter((kind) => kind !== undefined);
    const only = chosen.filter(({ name }) => name === (values.only ?? name));
    if (only.length === 0) throw new Error(`--only expects opsbro or serf, which is installed.`);
    let misses = 0;
    for (const count of values.agents.split(',').map(Number)) misses += await compare(only, count);
    return misses === 0 ? 0 : 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Reruns in a private network namespace, with free ports and no unrelated traffic. */
function inNamespace(): number {
  const words = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--inside'];
  const script = 'ip link set lo up && exec "$@"';
  const { status } = spawnSync('unshare', ['-n', 'sh', '-c', script, 'sh', ...words], {
    stdio: 'inherit',
  });
  return status ?? 1;
}

process.exit(values.inside ? await main() : inNamespace());
