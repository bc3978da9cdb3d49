import {
  containerInspect,
  containerList,
  containerStats,
  EngineAccessError,
  EngineApi,
  engineInfo,
  imageList,
  type ListedContainer,
} from '@/agent/collectors/containers/engine-api';
import {
  type CollectContext,
  defineCollector,
  missingConfiguration,
  notEligible,
} from '@/agent/collectors/define-collector';
import { withinBytes } from '@/agent/collectors/findings';
import { mapConcurrently } from '@/agent/collectors/network/map-concurrently';
import { ServiceError } from '@/agent/collectors/network/service-error';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { LIMITED, queryService } from '@/agent/collectors/service/query-service';
import { processesOf } from '@/agent/collectors/service/running-programs';
import { ServiceWatch } from '@/agent/collectors/service/service-presence';
import { setParameterFix } from '@/agent/collectors/service/set-parameter-fix';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { type ActiveContainer, activeContainers } from '../active-containers';
import {
  CONTAINER,
  containerMetrics,
  containerName,
  healthOf,
  type KnownContainer,
} from '../container-metrics';

const watch = new ServiceWatch({
  pack: 'docker',
  name: 'Docker',
  programs: ['dockerd'],
  services: ['docker'],
});

/** Source: the Engine API, GET `/info` and paths under `/containers`. */
export default defineCollector({
  name: 'docker',
  summary: 'Docker container states, health, restarts and resource usage.',
  intervalMs: 30_000,
  timeoutMs: 15_000,
  shape: {
    available: gauge(
      'count',
      'Set to 1 if the service responds, 0 if it is expected to but does not.',
    ),
    problem: optional(fact('Reason the service is unavailable.')),
    limited: LIMITED,
    version: optional(fact('Server version.')),
    images: optional(gauge('count', 'Images on this host.')),
    image_list: optional(
      fact<{ id: string; tags: string[]; size_bytes: number }[]>(
        'The newest 200 images, if the API allows GET /images/json.',
      ),
    ),
    states: optional(
      group({
        running: gauge('count', 'Running containers.'),
        paused: gauge('count', 'Paused containers.'),
        restarting: gauge('count', 'Restarting containers.'),
        created: gauge('count', 'Containers that were never started.'),
        exited: gauge('count', 'Exited containers.'),
        dead: gauge('count', 'Dead (partially removed) containers.'),
      }),
    ),
    containers: optional(each('container', CONTAINER)),
    active: optional(
      fact<ActiveContainer[]>('Running and restarting containers: name, kind, health, family.'),
    ),
    unhealthy: optional(fact<string[]>('Containers with a failing health check.')),
    restarting: optional(fact<string[]>('Containers in a restart loop.')),
    restarted: optional(fact<string[]>('Containers that restarted automatically within a minute.')),
    nearly_full: optional(fact<string[]>('Containers at or above memory_warning.')),
    left_out: optional(fact<string[]>('Items not reported individually because of limits.')),
  },
  async collect(context) {
    const { host, parameters } = context;
    const api = new EngineApi({ socket: parameters.text('socket'), url: parameters.text('url') });
    const path = 'path' in api.address ? api.address.path : undefined;
    // The podman-docker package links docker.sock to podman.sock.
    const isAsleep = path !== undefined && (host.readLink(path) ?? path).endsWith('docker.sock');
    if (isAsleep && processesOf(host, ['dockerd']).length === 0) {
      // systemd may hold the socket, in which case a request would start the engine.
      const isMissed = watch.isExpected(context, api.address);
      if (!isMissed) return notEligible('Docker not found: dockerd is neither running nor enabled');
    }
    return queryService(context, {
      watch,
      isConfigured: path === undefined,
      address: api.address,
      permissionFix: `Add the agent user to the docker group (usermod -aG docker ${host.user.name}), or use a read-only proxy. ${setParameterFix('docker', 'url', 'http://…')}`,
      ask: (signal) => queryEngine(api, context, signal),
    });
  },
});

const AT_ONCE = 6;
const DETAILS_LIMIT_MS = 10_000;
const NAMES_MAX = 250;
const IMAGES_MAX = 200;

async function queryEngine(api: EngineApi, context: CollectContext, signal: AbortSignal) {
  try {
    await api.negotiate(signal);
    const info = await api.get('/info', engineInfo, signal);
    const listed = await api.get('/containers/json?all=1', containerList, signal);
    const chosen = runningFirst(listed).slice(0, context.parameters.whole('containers_max'));
    const limit = timeLimit(context.signal, DETAILS_LIMIT_MS);
    const known = await mapConcurrently(AT_ONCE, chosen, (each) =>
      queryContainer(api, each, limit),
    );
    const health = new Map(known.map((each) => [each.listed, each.health]));
    const isLong = chosen.length < listed.length;
    return {
      kind: 'data' as const,
      data: {
        available: 1,
        version: info.ServerVersion,
        images: info.Images,
        image_list: await queryImages(api, limit),
        states: statesOf(listed),
        active: withinBytes(activeContainers(listed, known)),
        unhealthy: namesOf(
          listed.filter((each) => (health.get(each) ?? healthOf(each)) === 'unhealthy'),
        ),
        left_out: isLong ? [`containers: ${listed.length - chosen.length} of them`] : [],
        ...detailsOf(known, info.MemTotal, context),
      },
    };
  } catch (error) {
    if (!(error instanceof EngineAccessError)) throw error;
    return missingConfiguration(error.message, 'Allow GET /info and /containers in the proxy.');
  }
}

/** A proxy may block this request; the other values are still valid. */
async function queryImages(api: EngineApi, signal: AbortSignal) {
  try {
    const images = await api.get('/images/json', imageList, signal);
    return images.slice(0, IMAGES_MAX).map(({ Id, RepoTags, Size }) => ({
      id: Id.replace('sha256:', '').slice(0, 12),
      tags: RepoTags ?? [],
      size_bytes: Size,
    }));
  } catch (error) {
    if (error instanceof ServiceError || error instanceof EngineAccessError) return undefined;
    throw error;
  }
}

/** A container that times out is omitted without marking the engine as failed. */
async function queryContainer(
  api: EngineApi,
  listed: ListedContainer,
  signal: AbortSignal,
): Promise<KnownContainer> {
  const place = `/containers/${listed.Id}`;
  const orNothing = (error: unknown) => {
    if (error instanceof ServiceError) return undefined;
    throw error;
  };
  const inspect = await api.get(`${place}/json`, containerInspect, signal).catch(orNothing);
  const stats =
    listed.State === 'running'
      ? await api
          .get(`${place}/stats?stream=false&one-shot=true`, containerStats, signal)
          .catch(orNothing)
      : undefined;
  // Podman reports health only here. A stopped container keeps its last result, which is stale.
  const state = listed.State === 'running' ? inspect?.State : undefined;
  const health = (state?.Health ?? state?.Healthcheck)?.Status || healthOf(listed);
  return { listed, health, restarts: inspect?.RestartCount, config: inspect?.HostConfig, stats };
}

function detailsOf(
  known: readonly KnownContainer[],
  memoryTotal: number,
  { rate, parameters }: CollectContext,
) {
  const full = parameters.number('memory_warning');
  const containers = known.map(
    (each) => [containerName(each.listed), containerMetrics(each, memoryTotal, rate)] as const,
  );
  const restarting = known.filter(
    ({ listed, restarts }) =>
      listed.State === 'restarting' ||
      (restarts !== undefined && (rate(`restarts ${listed.Id}`, restarts) ?? 0) > 0),
  );
  return {
    containers: Object.fromEntries(containers),
    restarting: namesOf(restarting.map(({ listed }) => listed)),
    restarted: namesOf(
      known
        .filter(({ listed, restarts = 0 }) => restarts > 0 && /^Up .*second/.test(listed.Status))
        .map(({ listed }) => listed),
    ),
    nearly_full: containers
      .filter(([, { memory_used_percent }]) => (memory_used_percent ?? 0) >= full)
      .map(([name]) => name)
      .slice(0, NAMES_MAX),
  };
}

function statesOf(listed: readonly ListedContainer[]) {
  const states = { running: 0, paused: 0, restarting: 0, created: 0, exited: 0, dead: 0 };
  for (const { State } of listed) {
    if (Object.hasOwn(states, State)) states[State as keyof typeof states] += 1;
  }
  return states;
}

function runningFirst(listed: readonly ListedContainer[]): ListedContainer[] {
  const rank = ({ State }: ListedContainer) => (State === 'running' ? 0 : 1);
  return listed.toSorted((a, b) => rank(a) - rank(b));
}

function namesOf(listed: readonly ListedContainer[]): string[] {
  return listed.map(containerName).toSorted().slice(0, NAMES_MAX);
}
