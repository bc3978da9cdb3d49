import { EngineAccessError } from '@/agent/collectors/containers/engine-api';
import {
  type Engine,
  findEngines,
  isAsleep,
  socketFix,
} from '@/agent/collectors/containers/find-engines';
import {
  type CollectContext,
  defineCollector,
  type MissingConfiguration,
  missingConfiguration,
  type NotEligible,
  notEligible,
  type Outcome,
} from '@/agent/collectors/define-collector';
import { LIMITED, queryService, type Unavailable } from '@/agent/collectors/service/query-service';
import { ServiceWatch } from '@/agent/collectors/service/service-presence';
import { setParameterCommand } from '@/agent/collectors/service/set-parameter-fix';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import type { ActiveContainer } from '../active-containers';
import { CONTAINER } from '../container-metrics';
import type { MonitoredContainer } from '../container-tracker';
import { containerData, type ReadEngine } from '../engine-data';
import { EngineRegistry } from '../engine-registry';
import type { Image } from '../image-cache';
import type { LabelledService } from '../labelled-services';
import { type EngineStatus, readOtherEngine } from '../other-engines';
import { ENGINE_LIMIT_MS } from '../read-engine';

const watch = new ServiceWatch({
  pack: 'docker',
  name: 'Docker',
  programs: ['dockerd'],
});

const ENGINES_MAX = 64;

/** Source: the Engine API, GET `/info`, `/events`, `/images/json` and paths under `/containers`. */
export default defineCollector({
  name: 'docker',
  summary: 'Docker and Podman container states, health, restarts and resource usage.',
  intervalMs: 30_000,
  timeoutMs: 28_000,
  shape: {
    available: gauge(
      'count',
      'Set to 1 if the service responds, 0 if it is expected to but does not.',
    ),
    problem: optional(fact('Reason the service is unavailable.')),
    limited: LIMITED,
    engine: optional(
      fact('The configured engine: Docker, Podman, or none if there are only others.'),
    ),
    engines: optional(
      fact<EngineStatus[]>('Podman and rootless engines that were found: name, state, text.'),
    ),
    version: optional(fact('Server version.')),
    images: optional(gauge('count', 'Images on this host.')),
    image_list: optional(
      fact<Image[]>('The newest 200 images, if the API allows GET /images/json.'),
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
    monitored: optional(
      fact<MonitoredContainer[]>('Containers that run or have failed: name, state, text.'),
    ),
    active: optional(
      fact<ActiveContainer[]>('Running and restarting containers: name, kind, health, family.'),
    ),
    services: optional(
      fact<LabelledService[]>(
        'Containers with the label opsbro.service: name, address, port, probe, problem.',
      ),
    ),
    unhealthy: optional(fact<string[]>('Containers with a failing health check.')),
    restarting: optional(fact<string[]>('Containers in a restart loop.')),
    restarted: optional(fact<string[]>('Containers that restarted automatically within a minute.')),
    nearly_full: optional(fact<string[]>('Containers at or above memory_warning.')),
    left_out: optional(fact<string[]>('Items not reported individually because of limits.')),
  },
  async collect(context) {
    const [main, ...found] = findEngines(context.host, context.parameters);
    const registry = await context.keep('engines', async () => new EngineRegistry(context));
    const [outcome, others] = await Promise.all([
      readMainEngine(context, registry, main),
      Promise.all(
        found.slice(0, ENGINES_MAX).map((engine) => readOtherEngine(context, registry, engine)),
      ),
    ]);
    const own = outcome.kind === 'data' && 'listed' in outcome.data ? outcome.data : undefined;
    const readings = withoutDuplicates([own, ...others.map(({ reading }) => reading)]);
    const unread = registry.finish(
      context,
      readings.map(({ engine }) => engine),
    );
    const engines = others.flatMap(({ status }) => status ?? []);
    const isExpecting = registry.expectsOthers(main);
    const [first] = readings;
    const status = statusOf(outcome, engines, first !== undefined);
    const absence = first || isExpecting ? undefined : withoutEngine(outcome, found, engines);
    if (absence !== undefined) return absence;
    const data = first && { version: first.version, ...containerData(readings, unread, context) };
    const excess = found.length - ENGINES_MAX;
    if (excess > 0) data?.left_out.push(`engines: ${excess} of them`);
    return { kind: 'data', data: { ...status, ...data } };
  },
});

type MainOutcome = Outcome<ReadEngine | (Unavailable & { readonly engine: string })>;

async function readMainEngine(
  context: CollectContext,
  registry: EngineRegistry,
  engine: Engine,
): Promise<MainOutcome> {
  const { address } = engine.api;
  const name = engine.socket.includes('podman') ? 'Podman' : 'Docker';
  if (isAsleep(context.host, engine)) {
    return watch.isExpected(context, address)
      ? { kind: 'data', data: { available: 0, problem: 'dockerd is not running', engine: name } }
      : notEligible('Docker not found: dockerd is neither running nor enabled');
  }
  const outcome = await queryService<ReadEngine>(context, {
    watch,
    isConfigured: !('path' in address),
    address,
    limitMs: ENGINE_LIMIT_MS,
    permissionFix: `Add the agent user to the docker group (usermod -aG docker ${context.host.user.name}). To use a read-only proxy instead, run: ${setParameterCommand('docker', 'url', 'http://…')}`,
    async ask(signal) {
      try {
        return {
          kind: 'data',
          data: { ...(await registry.read(context, engine, signal)), engine },
        };
      } catch (error) {
        if (!(error instanceof EngineAccessError)) throw error;
        return missingConfiguration(
          error.message,
          'Allow GET /info and /containers in the proxy, and /events to distinguish stops from crashes.',
        );
      }
    },
  });
  if (outcome.kind !== 'data') return outcome;
  const { data } = outcome;
  return { kind: 'data', data: 'listed' in data ? data : { ...data, engine: name } };
}

interface Status {
  readonly available: number;
  readonly engine: string;
  readonly problem?: string;
  readonly engines: EngineStatus[];
}

function statusOf(main: MainOutcome, others: EngineStatus[], isAnyUp: boolean): Status {
  if (main.kind === 'data') {
    const own = 'listed' in main.data ? { available: 1, engine: main.data.kind } : main.data;
    return { ...own, engines: others };
  }
  const engines = [...others];
  if (main.kind === 'missing-configuration') {
    const text = `Docker cannot be read: ${main.reason}. ${main.fix}`;
    engines.push({ name: 'Docker', state: 'unknown', text, is_expected: false });
  }
  if (isAnyUp) return { available: 1, engine: 'none', engines };
  return {
    available: 0,
    engine: 'none',
    engines,
    problem: engines[0]?.text ?? 'no engine is running',
  };
}

/** The outcome if no engine responded, unless that is a result for the checks. */
function withoutEngine(
  main: MainOutcome,
  found: readonly Engine[],
  engines: readonly EngineStatus[],
): NotEligible | MissingConfiguration | undefined {
  if (main.kind !== 'not-eligible') return main.kind === 'data' ? undefined : main;
  const unset = found.find(({ lacksSocket }) => lacksSocket);
  if (unset === undefined) return engines.length === 0 ? main : undefined;
  return missingConfiguration(
    `${unset.title} runs containers, but has no API socket`,
    socketFix(unset),
  );
}

/** One engine can be mounted at several paths. */
function withoutDuplicates(readings: readonly (ReadEngine | undefined)[]): ReadEngine[] {
  const [main, ...others] = readings;
  const ids = new Set(main?.listed.map(({ Id }) => Id));
  const distinct = others.filter((one) => !one?.listed.some(({ Id }) => ids.has(Id)));
  return [main, ...distinct].filter((one) => one !== undefined);
}
