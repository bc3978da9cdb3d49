import {
  containerInspect,
  containerList,
  containerStats,
  EngineAccessError,
  type EngineApi,
  engineInfo,
  imageList,
  type ListedContainer,
} from '@/agent/collectors/containers/engine-api';
import { type Engine, ownerOf } from '@/agent/collectors/containers/find-engines';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { mapConcurrently } from '@/agent/collectors/network/map-concurrently';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { healthOf, type KnownContainer } from './container-metrics';
import { type EngineHistory, type MonitoredContainer, trackContainers } from './container-tracker';
import type { EventFeed } from './event-feed';
import type { Image, ImageCache } from './image-cache';
import { hasServiceLabel } from './labelled-services';
import { trackServiceHealth } from './podman-health';
import { hasExited, readStoppedByUser } from './podman-stops';

/** What one engine reported in one run. */
export interface EngineReading {
  readonly kind: 'Docker' | 'Podman';
  readonly version: string;
  readonly memoryBytes: number;
  readonly imageCount: number;
  readonly images: Image[] | undefined;
  readonly listed: readonly ListedContainer[];
  /** The containers within `containers_max`. */
  readonly known: readonly KnownContainer[];
  readonly monitored: readonly MonitoredContainer[];
  /** The health of Podman's containers with a service label, by ID. */
  readonly serviceHealth: ReadonlyMap<string, string> | undefined;
}

export interface EngineTask {
  readonly engine: Engine;
  readonly feed: EventFeed;
  readonly imageCache: ImageCache;
  /** Updated in place. */
  readonly history: EngineHistory;
  readonly isFirst: boolean;
}

/** A deployment on a busy host delays an engine's responses by several seconds. */
export const ENGINE_LIMIT_MS = 15_000;
const AT_ONCE = 6;
const DETAILS_LIMIT_MS = 7_000;
const IMAGES_MAX = 200;
const TRACKED_MAX = 1_000;
/** Beyond `containers_max`, the containers that are inspected in one run because they changed. */
const CHANGED_MAX = 100;

/**
 * @param signal limits the requests that decide whether the engine responds
 * @throws {ServiceError | EngineAccessError}
 */
export async function readEngine(
  context: CollectContext,
  { engine, feed, imageCache, history, isFirst }: EngineTask,
  signal: AbortSignal,
): Promise<EngineReading> {
  const { api } = engine;
  await api.negotiate(signal);
  const isPodman = api.podmanVersion !== undefined;
  // Podman's /info runs the package manager several times.
  const isLocalPodman = isPodman && ownerOf(engine.socket) !== undefined;
  const info = isLocalPodman ? undefined : await api.get('/info', engineInfo, signal);
  const following = feed.follow(api, history.eventsMs);
  const listed = await api.get('/containers/json?all=1', containerList, signal);
  await following;
  const limit = timeLimit(context.signal, DETAILS_LIMIT_MS);
  const max = context.parameters.whole('containers_max');
  const tracked = listed.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, TRACKED_MAX);
  // Podman does not list health.
  const changed = tracked
    .slice(max)
    .filter((each) => hasChanged(each, history) || (isPodman && each.State === 'running'));
  const services = isPodman && !engine.uid ? changed.filter(hasServiceLabel) : [];
  const inspected = new Set([
    ...tracked.slice(0, max),
    ...changed.slice(0, CHANGED_MAX),
    ...services,
  ]);
  const containers = await mapConcurrently(AT_ONCE, tracked, async (each) =>
    inspected.has(each) ? inspectContainer(api, each, history, limit) : knownOf(each, undefined),
  );
  const batch = await feed.take(
    api,
    { sinceMs: history.eventsMs, wallMs: context.host.wallMs() },
    context.signal,
  );
  const known = await mapConcurrently(AT_ONCE, containers.slice(0, max), (each) =>
    withStats(api, each, limit),
  );
  const imageKey = [info?.Images, ...new Set(listed.map(({ Image }) => Image))].sort().join();
  const readImages = () => listImages(api, limit);
  // For a local Podman, the list is also the only source of the image count.
  const images = await (isLocalPodman
    ? readImages()
    : imageCache.get(imageKey, context.host.nowMs(), readImages));
  const wallMs = context.host.wallMs();
  const monitored = trackContainers(history, { containers, batch, isFirst, isPodman, wallMs });
  return {
    kind: isPodman ? 'Podman' : 'Docker',
    version: info?.ServerVersion ?? api.podmanVersion ?? '',
    memoryBytes: info?.MemTotal ?? memoryOfHost(context),
    imageCount: info?.Images ?? images?.length ?? 0,
    images: images?.slice(0, IMAGES_MAX),
    ...{ listed, known, monitored },
    serviceHealth: isPodman ? trackServiceHealth(containers, history, wallMs) : undefined,
  };
}

async function listImages(api: EngineApi, signal: AbortSignal): Promise<Image[] | undefined> {
  const images = await api.get('/images/json', imageList, signal).catch(orNothing);
  return images?.map(({ Id, RepoTags, Size }) => ({
    id: Id.replace('sha256:', '').slice(0, 12),
    tags: RepoTags ?? [],
    size_bytes: Size,
  }));
}

function rankOf({ State }: ListedContainer): number {
  return State === 'running' ? 0 : 1;
}

function hasChanged(listed: ListedContainer, { records }: EngineHistory): boolean {
  const { state, config, problemRuns = 0, isOld } = records[listed.Id] ?? {};
  if (state !== listed.State || config === undefined) return true;
  return (problemRuns > 0 && !isOld) || healthOf(listed) === 'unhealthy';
}

/** A container that times out, or a request that a proxy blocks, does not fail the engine. */
function orNothing(error: unknown): undefined {
  if (error instanceof ServiceError || error instanceof EngineAccessError) return undefined;
  throw error;
}

async function inspectContainer(
  api: EngineApi,
  listed: ListedContainer,
  { records }: EngineHistory,
  signal: AbortSignal,
): Promise<KnownContainer> {
  const { Id, State } = listed;
  const inspect = await api
    .get(`/containers/${Id}/json`, containerInspect, signal)
    .catch(orNothing);
  const { state, exit, startedMs = 0 } = records[Id] ?? {};
  const isNew =
    state !== State ||
    exit?.isUnverified ||
    Date.parse(inspect?.State?.StartedAt ?? '') > startedMs;
  const known = knownOf(listed, inspect);
  if (!hasExited(State) || !isNew) return known;
  return { ...known, isStoppedByUser: await readStoppedByUser(api, Id, signal).catch(orNothing) };
}

function knownOf(listed: ListedContainer, inspect: KnownContainer['inspect']): KnownContainer {
  // Podman reports health only here. A stopped container keeps its last result, which is stale.
  const state = listed.State === 'running' ? inspect?.State : undefined;
  const health = (state?.Health ?? state?.Healthcheck)?.Status || healthOf(listed);
  return { listed, health, inspect, stats: undefined };
}

async function withStats(api: EngineApi, container: KnownContainer, signal: AbortSignal) {
  const { Id, State } = container.listed;
  if (State !== 'running') return container;
  const path = `/containers/${Id}/stats?stream=false&one-shot=true`;
  return { ...container, stats: await api.get(path, containerStats, signal).catch(orNothing) };
}

function memoryOfHost({ host }: CollectContext): number {
  const total = /^MemTotal:\s+(\d+)/.exec(host.tryText('/proc/meminfo') ?? '')?.[1];
  return Number(total ?? 0) * 1_024;
}
