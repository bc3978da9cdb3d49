import {
  type CollectContext,
  defineCollector,
  notEligible,
} from '@/agent/collectors/define-collector';
import { withinBytes } from '@/agent/collectors/findings';
import type { Host } from '@/agent/collectors/host';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { messageOf } from '@/common/base/errors';
import { crashLoops, type LoopProblem } from '../systemd/crash-loops';
import { type Daemon, daemonsOf } from '../systemd/daemons';
import { declaredServices } from '../systemd/declared-services';
import { enabledServices, endedServices } from '../systemd/enabled-services';
import { type EnabledUnit, enabledUnits } from '../systemd/enabled-units';
import { shareServices } from '../systemd/latest-services';
import { type MissingUnitFiles, missingUnitFiles } from '../systemd/missing-unit-files';
import { isRunningOrFailed, readUnits, type Unit } from '../systemd/read-units';
import {
  runningServices,
  type ServiceTrees,
  serviceTrees,
  usageOfService,
} from '../systemd/service-groups';
import { type TimerJob, timerJobs } from '../systemd/timer-jobs';
import { reloadFailures, type UnitProblem, unitFailures } from '../systemd/unit-failures';
import { persistentUnitLinks, type UnitLinks, unitLinks } from '../systemd/unit-links';

/**
 * Sources: the control groups below `system.slice`, the links of enabled units in
 * `/etc/systemd/system`, and `/run/systemd/units`. Failures and restart counts come from systemctl.
 */
export default defineCollector({
  name: 'systemd_units',
  summary:
    'Running systemd services, their resource usage, and enabled services that have stopped.',
  intervalMs: 30_000,
  timeoutMs: 25_000,
  shape: {
    running: gauge('count', 'Running services.'),
    enabled: gauge('count', 'Services started at boot or by another unit.'),
    ended: optional(
      gauge('count', 'Enabled services that failed, or stopped while the agent was running.'),
    ),
    ended_services: optional(
      fact<string[]>('Names of enabled services that failed, exited or were stopped.'),
    ),
    failed_units: optional(fact<string[]>('Failed units, excluding units_ignored.')),
    crash_looping: optional(fact<string[]>('Services in a crash loop, excluding units_ignored.')),
    failures: optional(
      fact<(UnitProblem & { boot?: string })[]>(
        'Failed units with their cause, and units that are starting.',
      ),
    ),
    causes: optional(fact<Record<string, string>>('Why each unit in failed_units has failed.')),
    loops: optional(
      fact<LoopProblem[]>(
        'Crash-looping services with their cause, possible ones with a doubt, and services that just restarted.',
      ),
    ),
    daemons: optional(
      fact<(Daemon & { boot: string })[]>(
        'Running services other than jobs and on-demand ones: name, path, kind, boot, starting, established, generated, until_reboot.',
      ),
    ),
    declared_services: optional(
      fact<string[]>('Names of installed services that are configured to start at boot.'),
    ),
    deleted_units: optional(
      fact<string[]>('Enabled units whose unit file was deleted, other than by a package removal.'),
    ),
    reloads: optional(
      fact<UnitProblem[]>(
        'Units with a failed reload or an invalid unit file, and units that are reloading.',
      ),
    ),
    active_services: optional(
      fact<string[]>('Names of active services, including those without a process.'),
    ),
    enabled_units: optional(
      fact<EnabledUnit[]>('Enabled timer, socket, path, automount and swap units: name, state.'),
    ),
    timer_jobs: optional(
      fact<TimerJob[]>(
        'Services that active timers start: name, run_seconds, runs, period_seconds.',
      ),
    ),
    boot: optional(fact('Identifies the current boot.')),
    running_services: fact<string[]>('Names of running services.'),
    services: each(
      'service',
      group({
        tasks: optional(gauge('tasks', 'Processes and threads of the service.')),
        memory_bytes: optional(gauge('bytes', 'Memory of the service, its page cache included.')),
        cpu_percent: optional(gauge('percent', 'CPU usage as a percentage of one core.')),
      }),
    ),
  },
  async collect(context) {
    const { host, rate, signal } = context;
    if (!host.exists('/run/systemd/system')) {
      return notEligible('systemd is not running: /run/systemd/system does not exist');
    }
    const trees = serviceTrees(host);
    if (trees === undefined) return notEligible('no control group file system is mounted');
    const running = runningServices(host, trees);
    let failure: string | undefined;
    const onFailure = (error: unknown): undefined => {
      failure ??= messageOf(error);
    };
    const units = await readUnits(host, signal).catch(onFailure);
    const links = units === undefined ? persistentUnitLinks(host) : unitLinks(host);
    const enabled = enabledServices(links);
    const failed = (units ?? []).filter(({ state }) => state === 'failed').map(({ name }) => name);
    const ended_services = endedServices(host, enabled, running, failed);
    const services = Object.fromEntries(
      [...running].map(([name, path]) => [name, metricsOf(host, trees, path, rate)]),
    );
    const facts = units && (await factsOf(context, units, links, onFailure));
    return {
      kind: 'data',
      failure,
      data: {
        running: running.size,
        enabled: enabled.length,
        ended: ended_services?.length,
        ended_services,
        ...facts,
        running_services: [...running.keys()].toSorted(),
        services,
      },
    };
  },
});

const SHORT_LIST_BYTES_MAX = 15_000;

/** A failed query omits only the facts that depend on it. */
async function factsOf(
  context: CollectContext,
  all: readonly Unit[],
  links: UnitLinks,
  onFailure: (error: unknown) => undefined,
) {
  const { host, parameters } = context;
  const ignored = parameters.texts('units_ignored');
  const isWatched = ({ name }: { readonly name: string }): boolean => !ignored.includes(name);
  const listed = all.filter(isWatched);
  const units = listed.filter(isRunningOrFailed);
  const boot = (host.tryText('/proc/sys/kernel/random/boot_id') ?? '').slice(0, 8);
  const [failures, loops] = [unitFailures(units), await crashLoops(context, units)];
  const active = listed.flatMap(({ name, state }) => (state === 'active' ? name : []));
  const missing = await missingUnitFiles(context, links, active).catch(onFailure);
  const jobs = await timerJobs(context, listed).catch(onFailure);
  const namesOf = (problems: readonly UnitProblem[]) =>
    problems.flatMap(({ name, cause }) => (cause === undefined ? [] : [name])).slice(0, 50);
  const expectedUnits = (files: MissingUnitFiles) => {
    const deleted = [...files.keys()].filter((name) => files.get(name) === 'deleted');
    const declared = declaredServices(host, links, files);
    const daemons = daemonsOf(context, units, declared);
    shareServices(host, { daemons, declared, failed: namesOf(failures) });
    return {
      daemons: withinBytes(daemons.map((one) => ({ ...one, boot }))),
      declared_services: withinBytes([...declared.keys()].sort()),
      deleted_units: withinBytes(deleted, SHORT_LIST_BYTES_MAX),
      enabled_units: withinBytes(
        enabledUnits(host, listed, links, deleted).filter(isWatched),
        SHORT_LIST_BYTES_MAX,
      ),
    };
  };
  return {
    boot,
    failed_units: namesOf(failures),
    causes: Object.fromEntries(
      failures
        .flatMap(({ name, cause }) => (cause === undefined ? [] : [[name, cause]]))
        .slice(0, 50),
    ),
    crash_looping: namesOf(loops),
    failures: withinBytes(
      failures.map((one) => (one.cause === undefined ? one : { ...one, boot })),
    ),
    loops: withinBytes(loops),
    reloads: withinBytes(reloadFailures(listed), SHORT_LIST_BYTES_MAX),
    active_services: withinBytes(
      active.filter((name) => name.endsWith('.service')),
      SHORT_LIST_BYTES_MAX,
    ),
    timer_jobs: jobs && withinBytes(jobs, SHORT_LIST_BYTES_MAX),
    ...(missing && expectedUnits(missing)),
  };
}

function metricsOf(host: Host, trees: ServiceTrees, path: string, rate: CollectContext['rate']) {
  const { tasks, memoryBytes, cpuSeconds } = usageOfService(host, trees, path);
  const cores = cpuSeconds === undefined ? undefined : rate(path, cpuSeconds);
  return {
    tasks,
    memory_bytes: memoryBytes,
    cpu_percent: cores === undefined ? undefined : cores * 100,
  };
}
