import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { LocalApi } from './local-api';
import { type Handlers, type Route, routesOf } from './route';

const facts = z.object({
  problem: z.string().optional(),
  version: z.string().optional(),
  engine: z.string().default('Docker'),
  engines: z.array(z.object({ name: z.string(), text: z.string() })).default([]),
  containers: z
    .record(
      z.string(),
      z.object({
        id: z.string().default(''),
        image: z.string(),
        state: z.string(),
        health: z.string(),
        engine: z.string().optional(),
        project: z.string().optional(),
        service: z.string().optional(),
        problem: z.string().optional(),
      }),
    )
    .default({}),
  image_list: z
    .array(z.object({ id: z.string(), tags: z.array(z.string()), size_bytes: z.number() }))
    .optional(),
  left_out: z.array(z.string()).default([]),
});

type Facts = z.infer<typeof facts>;
type Stats = Readonly<Record<string, number>>;
type Container = Facts['containers'][string] & { readonly name: string; readonly stats: Stats };

/** The latest result of the docker collector. */
export interface DockerStatus {
  readonly version: string;
  /** One line about each engine. Absent from agents before 0.3.0. */
  readonly engines?: readonly string[];
  readonly containers: readonly Container[];
  /** Null if the Docker API does not allow listing them. */
  readonly images: Facts['image_list'] | null;
  /** Items omitted because of the pack's limits. */
  readonly omitted: readonly string[];
}

export const DOCKER_HANDLERS = {
  docker: dockerStatus,
} satisfies Handlers<'docker'>;

export const DOCKER_ROUTES: readonly Route[] = [
  ...routesOf('docker', DOCKER_HANDLERS),
  { method: 'GET', path: /^\/docker$/, answer: (api) => typeof readDocker(api) !== 'string' },
  {
    method: 'GET',
    path: /^\/docker\/containers(?:\/([^/]+))?$/,
    answer: (api, name) =>
      select(dockerStatus(api).containers, name, 'Container', (each) => [each.name]),
  },
  { method: 'GET', path: /^\/docker\/images(?:\/(.+))?$/, answer: images },
  { method: 'GET', path: /^\/docker\/stats$/, answer: (api) => stats(dockerStatus(api)) },
];

/** @returns the reason if Docker is unavailable */
function readDocker(api: LocalApi): DockerStatus | string {
  if (!api.collectors().some(({ collector }) => collector === 'docker')) {
    return 'the docker pack is not loaded';
  }
  const { state, reason, fix, data } = api.collector('docker');
  if (state === 'missing-configuration' && fix) return `${reason}. ${fix.replace(/\.$/, '')}`;
  if (state !== 'ok' || data === null) return reason || `the collector is ${state}`;
  const { problem, version, engine, engines, containers, image_list, left_out } = facts.parse(
    data.facts,
  );
  if (version === undefined) return problem ?? 'the engine did not respond';
  const main =
    problem === undefined ? `${engine} ${version}` : `${engine} is not responding: ${problem}`;
  const statsOf = (name: string): Stats =>
    Object.fromEntries(
      data.samples
        .filter(({ series }) => series.labels.container === name)
        .map(({ series, value }) => [series.path.slice(series.path.lastIndexOf('.') + 1), value]),
    );
  return {
    version,
    engines: [...(engine === 'none' ? [] : [main]), ...engines.map(({ text }) => text)],
    containers: Object.entries(containers).map(([name, each]) => ({
      name,
      ...each,
      stats: statsOf(name),
    })),
    images: image_list ?? null,
    omitted: left_out,
  };
}

function dockerStatus(api: LocalApi): DockerStatus {
  const status = readDocker(api);
  if (typeof status !== 'string') return status;
  throw new AppError('CONFLICT', `Docker is unavailable: ${status}.`);
}

function images(api: LocalApi, name: string): unknown {
  const all = dockerStatus(api).images;
  if (all === null || all === undefined) {
    throw new AppError(
      'CONFLICT',
      'The Docker API did not list its images. Allow GET /images/json.',
    );
  }
  return select(all, name, 'Image', ({ tags }) => tags);
}

/** @param wanted a name or a short or full ID; empty for all items */
function select<Item extends { readonly id: string }>(
  items: readonly Item[],
  wanted: string,
  noun: string,
  namesOf: (item: Item) => readonly string[],
): readonly Item[] | Item {
  if (wanted === '') return items;
  const id = wanted.replace('sha256:', '').slice(0, 12);
  const found =
    items.find((item) => namesOf(item).includes(wanted)) ?? items.find((item) => item.id === id);
  if (found !== undefined) return found;
  throw new AppError('NOT_FOUND', `${noun} ${wanted} not found. See "opsbro docker show".`);
}

/** Per container, and summed per image. */
function stats({ containers }: DockerStatus): Record<string, Record<string, Stats>> {
  const byImage = new Map<string, Record<string, number>>();
  for (const { image, stats: own } of containers) {
    const sums = byImage.get(image) ?? {};
    for (const [key, value] of Object.entries(own)) {
      if (key !== 'memory_used_percent') sums[key] = (sums[key] ?? 0) + value;
    }
    byImage.set(image, sums);
  }
  return {
    containers: Object.fromEntries(containers.map((each) => [each.id, each.stats])),
    images: Object.fromEntries(byImage),
  };
}
