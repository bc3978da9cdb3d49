import { defineOpenCollector, notEligible } from '@/agent/collectors/define-collector';
import { each, fact, gauge, group } from '@/agent/collectors/shape';
import type { RunningWatch } from '@/common/monitoring/watch';
import { watchKey } from '@/common/monitoring/watch-check';
import {
  commandStatus,
  containerStatuses,
  processStatus,
  type RunningStatus,
  unitStatuses,
} from '../running-status';

/** Sources: `systemctl show`, `/proc` and the container list of the Docker engine. */
export default defineOpenCollector({
  name: 'must_run',
  summary: 'Status of the units, processes and containers that must be running.',
  intervalMs: 10_000,
  timeoutMs: 15_000,
  shape: each(
    'check',
    group({
      down: gauge('count', 'Items that are not running.'),
      items: fact<RunningStatus[]>('Name, state (up, down or unknown) and detail of each item.'),
    }),
  ),
  async collect(context) {
    const { agent, host } = context;
    const watches = [...agent.watches()].flatMap(([check, { running }]) =>
      running ? [{ check, ...running }] : [],
    );
    if (watches.length === 0) return notEligible('no "must be running" check applies to this node');
    const units = watches.flatMap((watch) => watch.units);
    const containers = watches.flatMap((watch) => watch.containers);
    const [ofUnits, ofContainers] = await Promise.all([
      unitStatuses(context, units),
      containerStatuses(context, containers),
    ]);
    const statusesOf = (watch: RunningWatch): RunningStatus[] => [
      ...watch.units.flatMap((name) => ofUnits[units.indexOf(name)] ?? []),
      ...watch.processes.map((name) => processStatus(host, name)),
      ...watch.commands.map((text) => commandStatus(host, text)),
      ...watch.containers.flatMap((name) => ofContainers[containers.indexOf(name)] ?? []),
    ];
    const data = watches.map((watch) => {
      const items = [...new Map(statusesOf(watch).map((item) => [item.name, item])).values()];
      const down = items.filter(({ state }) => state === 'down').length;
      return [watchKey(watch.check), { items, down }] as const;
    });
    return { kind: 'data', data: Object.fromEntries(data) };
  },
});
