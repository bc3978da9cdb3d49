import {
  type CollectContext,
  defineCollector,
  notEligible,
} from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { enabledServices, endedServices } from '../systemd/enabled-services';
import {
  runningServices,
  type ServiceTrees,
  serviceTrees,
  usageOfService,
} from '../systemd/service-groups';
import { unitFailures } from '../systemd/unit-failures';

/**
 * Sources: the control groups below `system.slice`, the links of enabled units in
 * `/etc/systemd/system`, and `/run/systemd/units`. Failures and restart counts come from systemctl.
 */
export default defineCollector({
  name: 'systemd_units',
  summary:
    'Running systemd services, their resource usage, and enabled services that have stopped.',
  intervalMs: 30_000,
  timeoutMs: 15_000,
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
    crash_looping: optional(
      fact<string[]>(
        'Services restarted automatically at least 3 times in 15 minutes, excluding units_ignored.',
      ),
    ),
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
  async collect({ host, rate, parameters, signal }) {
    if (!host.exists('/run/systemd/system')) {
      return notEligible('systemd is not running: /run/systemd/system does not exist');
    }
    const trees = serviceTrees(host);
    if (trees === undefined) return notEligible('no control group file system is mounted');
    const running = runningServices(host, trees);
    const enabled = enabledServices(host);
    const failures = await unitFailures(host, signal);
    const isWatched = (name: string) => !parameters.texts('units_ignored').includes(name);
    const ended_services = endedServices(host, enabled, running, failures?.failed ?? []);
    const services = Object.fromEntries(
      [...running].map(([name, path]) => [name, metricsOf(host, trees, path, rate)]),
    );
    return {
      kind: 'data',
      data: {
        running: running.size,
        enabled: enabled.length,
        ended: ended_services?.length,
        ended_services,
        failed_units: failures?.failed.filter(isWatched).slice(0, 50),
        crash_looping: failures?.crashLooping.filter(isWatched).slice(0, 50),
        running_services: [...running.keys()].toSorted(),
        services,
      },
    };
  },
});

function metricsOf(host: Host, trees: ServiceTrees, path: string, rate: CollectContext['rate']) {
  const { tasks, memoryBytes, cpuSeconds } = usageOfService(host, trees, path);
  const cores = cpuSeconds === undefined ? undefined : rate(path, cpuSeconds);
  return {
    tasks,
    memory_bytes: memoryBytes,
    cpu_percent: cores === undefined ? undefined : cores * 100,
  };
}
