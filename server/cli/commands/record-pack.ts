import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { stringify } from 'yaml';
import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import type { ValuesOf } from '@/common/node/cli/command';
import { type PackDataSnapshot, RECORDINGS } from '@/common/packs/pack-recording';
import type { ConsoleClient } from '@/server/api/console/console-client';
import { type CliTools, defineCommand } from '../define-command';
import { duration, SERVER_OPTIONS, text } from '../options';

type Options = ValuesOf<typeof OPTIONS>;

type Api = ConsoleClient['api'];

/** The duration of the last step, long enough for slow conditions to fire. */
const LAST_MS = 600_000;

const OPTIONS = {
  ...SERVER_OPTIONS,
  folder: text('folder', 'Pack folder to store the recording in. Default: packs.').default('packs'),
  for: duration('Recording duration. Default: one snapshot.').default(0),
  every: duration('Snapshot interval. Default: 30s.').default(30_000),
};

export const RECORD_COMMANDS = [
  defineCommand({
    path: 'packs record',
    summary: 'Record a pack\'s inputs on a node for "opsbro packs test".',
    options: OPTIONS,
    arguments: {
      node: z.string().describe('Node name or ID.'),
      pack: z.string().describe('Pack name.'),
    },
    run: (given) => record(given, given.arguments.node, given.arguments.pack, given.options),
  }),
];

async function record(
  { client, clock, out }: CliTools,
  node: string,
  pack: string,
  options: Options,
): Promise<void> {
  const { api } = client(options);
  const { id: nodeId, name } = await findNode(api, node);
  const beginsMs = clock.wallMs();
  const snapshots: PackDataSnapshot[] = [];
  for (let leftMs = options.for; ; leftMs -= options.every) {
    snapshots.push(await api.packs.record.query({ nodeId, pack }));
    if (leftMs <= 0) break;
    await sleep(options.every);
  }
  const [first] = snapshots;
  if (first === undefined) return;
  const { platform, groups, parameters } = first;
  const day = new Date(beginsMs).toISOString().slice(0, 10);
  const path = join(options.folder, pack, RECORDINGS, `${fileName(name)}-${day}.yaml`);
  const text = stringify({
    summary: `${name} on ${day}.`,
    node: name,
    platform,
    begins: new Date(beginsMs).toISOString(),
    groups,
    parameters,
    moments: momentsOf(snapshots, options.every),
  });
  writeNew(path, text);
  if (options.json) return out.json({ path, moments: snapshots.length });
  out.line(
    `Wrote ${path}. Run "opsbro packs test ${pack} --folder ${options.folder} --accept" to add the expected results.`,
  );
}

/** Keeps only new collector results. */
function momentsOf(snapshots: readonly PackDataSnapshot[], everyMs: number) {
  return snapshots.map(({ collected }, at) => {
    const before = snapshots[at - 1]?.collected ?? {};
    const gone = Object.keys(before).filter((name) => !Object.hasOwn(collected, name));
    const anew = Object.entries(collected).filter(
      ([name, tree]) => JSON.stringify(tree) !== JSON.stringify(before[name]),
    );
    const isLast = at === snapshots.length - 1;
    return {
      lasts: `${(isLast ? LAST_MS : everyMs) / 1_000}s`,
      collected: Object.fromEntries([...anew, ...gone.map((name) => [name, null])]),
    };
  });
}

async function findNode(api: Api, asked: string) {
  const { rows } = await api.nodes.list.query({ query: asked, pageSize: 200 });
  const named = rows.filter(({ name, id }) => name === asked || id === asked);
  const [only, another] = named;
  if (only !== undefined && another === undefined) return only;
  if (another !== undefined) {
    const ids = named.map(({ id }) => id).join(', ');
    throw new AppError('CONFLICT', `Node name ${asked} is ambiguous. Use an ID: ${ids}.`);
  }
  const near = rows.map(({ name }) => name).slice(0, 5);
  const hint = near.length === 0 ? '' : ` Available: ${near.join(', ')}.`;
  throw new AppError('NOT_FOUND', `Node ${asked} not found.${hint}`);
}

function fileName(node: string): string {
  return node.toLowerCase().replace(/[^a-z0-9_-]+/g, '-');
}

function writeNew(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  try {
    writeFileSync(path, text, { flag: 'wx' });
  } catch (error) {
    if (!hasErrno(error, 'EEXIST')) throw error;
    throw new AppError('CONFLICT', `${path} already exists; rename it, or remove it.`);
  }
}
