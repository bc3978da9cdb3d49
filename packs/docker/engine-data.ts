import { containerName, type ListedContainer } from '@/agent/collectors/containers/engine-api';
import type { Engine } from '@/agent/collectors/containers/find-engines';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { withinBytes } from '@/agent/collectors/findings';
import { activeContainers } from './active-containers';
import { containerMetrics, healthOf } from './container-metrics';
import { SKIPPED } from './container-status';
import type { MonitoredContainer } from './container-tracker';
import { labelledServices } from './labelled-services';
import type { EngineReading } from './read-engine';

export interface ReadEngine extends EngineReading {
  readonly engine: Engine;
}

const NAMES_MAX = 250;
/** The size of each list of a user's engine, so that it cannot displace the others. */
const USER_BYTES_MAX = 25_000;
const ORDER = ['critical', 'warning', 'skipped', 'ok'];

/**
 * Combines the containers of all engines that responded.
 * @param unread the containers of other engines whose problems stay open
 */
export function containerData(
  engines: readonly ReadEngine[],
  unread: readonly string[],
  context: CollectContext,
) {
  const full = context.parameters.number('memory_warning');
  const all = <Entry>(entriesOf: (one: ReadEngine) => readonly Entry[], bytesMax?: number) =>
    withinBytes(
      engines.flatMap((one) =>
        withinBytes(entriesOf(one), one.engine.uid ? USER_BYTES_MAX : bytesMax),
      ),
      bytesMax,
    );
  const names = (select: (one: ReadEngine) => readonly ListedContainer[]) =>
    all((one) => select(one).map((each) => nameIn(one, each)), 15_000)
      .toSorted()
      .slice(0, NAMES_MAX);
  const containers = all((one) => metricsOf(one, context));
  const monitored = all(monitoredOf, 130_000);
  const listed = engines.flatMap((one) => one.listed);
  const unchecked = engines.flatMap((one) => one.monitored).length - monitored.length;
  const named = new Set(monitored.map(({ name }) => name));
  return {
    images: engines.reduce((sum, { imageCount }) => sum + imageCount, 0),
    image_list: engines.some(({ images }) => images)
      ? all(({ images }) => images ?? [], 50_000)
      : undefined,
    states: statesOf(listed),
    containers: Object.fromEntries(containers),
    monitored: [
      ...monitored,
      ...withinBytes(unread, 10_000)
        .filter((name) => !named.has(name))
        .map((name) => ({ name, ...SKIPPED, is_forgettable: false })),
    ],
    active: all(activeOf, 80_000),
    // Any user can start a rootless engine, and must not receive a service's traffic that way.
    services: all(
      (one) => (one.engine.uid ? [] : labelledServices(one.listed, one.serviceHealth)),
      20_000,
    ),
    unhealthy: names(unhealthyOf),
    restarting: names((one) => restartingOf(one, context)),
    restarted: names(({ known }) =>
      known.flatMap(({ listed, inspect }) =>
        inspect?.RestartCount && /^Up .*second/.test(listed.Status) ? listed : [],
      ),
    ),
    nearly_full: containers
      .filter(([, { memory_used_percent }]) => (memory_used_percent ?? 0) >= full)
      .map(([name]) => name)
      .slice(0, NAMES_MAX),
    left_out: [
      ...(containers.length < listed.length
        ? [`containers: ${listed.length - containers.length} of them`]
        : []),
      ...(unchecked > 0 ? [`checked containers: ${unchecked} of them`] : []),
    ],
  };
}

function nameIn({ engine }: ReadEngine, listed: ListedContainer): string {
  return `${containerName(listed)}${engine.suffix}`;
}

function metricsOf(one: ReadEngine, { rate }: CollectContext) {
  const problems = new Map(
    one.monitored
      .filter(({ state }) => state === 'warning' || state === 'critical')
      .map(({ name, text }) => [name, text]),
  );
  return one.known.map((each) => {
    const metrics = {
      ...containerMetrics(each, one.memoryBytes, rate),
      engine: one.engine.title || one.kind,
      problem: problems.get(containerName(each.listed)),
    };
    return [nameIn(one, each.listed), metrics] as const;
  });
}

function monitoredOf({ monitored, engine }: ReadEngine): MonitoredContainer[] {
  return monitored
    .toSorted((a, b) => ORDER.indexOf(a.state) - ORDER.indexOf(b.state))
    .map((each) => ({ ...each, name: `${each.name}${engine.suffix}` }));
}

function activeOf({ listed, known, engine }: ReadEngine) {
  return activeContainers(listed, known).map((each) => ({
    ...each,
    name: `${each.name}${engine.suffix}`,
  }));
}

function unhealthyOf({ listed, known }: ReadEngine): ListedContainer[] {
  const health = new Map(known.map((each) => [each.listed, each.health]));
  return listed.filter((each) => (health.get(each) ?? healthOf(each)) === 'unhealthy');
}

function restartingOf({ known }: ReadEngine, { rate }: CollectContext): ListedContainer[] {
  return known.flatMap(({ listed, inspect }) => {
    const perSecond = inspect && rate(`restarts ${listed.Id}`, inspect.RestartCount);
    return listed.State === 'restarting' || (perSecond ?? 0) > 0 ? listed : [];
  });
}

function statesOf(listed: readonly ListedContainer[]) {
  const states = { running: 0, paused: 0, restarting: 0, created: 0, exited: 0, dead: 0 };
  for (const { State } of listed) {
    const state = State === 'stopped' ? 'exited' : State;
    if (Object.hasOwn(states, state)) states[state as keyof typeof states] += 1;
  }
  return states;
}
