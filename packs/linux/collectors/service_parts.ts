import { z } from 'zod';
import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { fact } from '@/agent/collectors/shape';
import { steadyMs } from '@/agent/collectors/steady-time';
import { surveyListeners } from '../parts/listeners';
import { assess, type Part, type PartItem, partList, paused } from '../parts/part-ledger';
import { surveyPrograms } from '../parts/programs';
import { readServices } from '../parts/running-services';
import { surveyUserServices } from '../parts/user-services';
import { perHost } from '../per-host';
import { HeldPorts } from '../sockets/held-ports';
import { latestServices } from '../systemd/latest-services';

const NAME = 'service_parts';
const savedState = z.object({ listeners: partList, programs: partList, users: partList });
const heldPorts = perHost(() => new HeldPorts());
/** After this time, the return of a port can take three minutes to notice. */
const AWAITED_MS = 3_600_000;

/**
 * Sources: the readings of `processes` and `systemd_units`, the listening sockets in
 * `/proc/net/{tcp,tcp6}`, the enabled units of lingering users, and process supervisors.
 */
export default defineCollector({
  name: NAME,
  summary: 'Ports and long-lived programs of running services, and the services of users.',
  intervalMs: 60_000,
  timeoutMs: 15_000,
  shape: {
    listeners: fact<PartItem[]>('Listening TCP ports of services: name, text, learned, paused.'),
    programs: fact<PartItem[]>('Long-lived programs that services run, with the same fields.'),
    user_services: fact<PartItem[]>('Enabled services of lingering users, with the same fields.'),
    missing: fact<Record<string, string>>('Describes each learned item that has disappeared.'),
  },
  async collect({ host, memory, parameters, signal }) {
    if (!host.exists('/run/systemd/system')) return notEligible('systemd is not running');
    const before = memory.get(NAME, savedState) ?? { listeners: [], programs: [], users: [] };
    const latest = latestServices(host);
    if (latest === undefined) {
      const data = {
        listeners: unassessed(before.listeners),
        programs: unassessed(before.programs),
        user_services: unassessed(before.users),
        missing: {},
      };
      return { kind: 'data', data };
    }
    const learnMs = parameters.number('service_learn_minutes') * 60_000;
    const wallMs = steadyMs(host);
    const services = await readServices(host, latest, parameters.texts('units_ignored'));
    const users = assess(before.users, surveyUserServices(services), wallMs);
    const survey = await surveyPrograms({ host, signal, learnMs }, services, before.programs);
    const programs = assess(before.programs, survey, wallMs);
    const isAwaited = before.listeners.some(({ unit, isReported, missingSinceMs }) =>
      missingSinceMs === undefined
        ? isReported && services.running.get(unit)?.isChanging
        : wallMs - missingSinceMs < AWAITED_MS,
    );
    const ports = await heldPorts(host).read(host, isAwaited);
    const input = { host, learnMs, services, ports, ...survey, programs };
    const listeners = assess(before.listeners, surveyListeners(input, before.listeners), wallMs);
    memory.set(NAME, { listeners: listeners.parts, programs: programs.parts, users: users.parts });
    const data = {
      listeners: [...listeners.items],
      programs: [...programs.items],
      user_services: [...users.items],
      missing: Object.fromEntries([listeners, programs, users].flatMap(({ missing }) => missing)),
    };
    return { kind: 'data', data };
  },
});

function unassessed(parts: readonly Part[]): PartItem[] {
  return parts.filter(({ isLearned }) => isLearned).map(paused);
}
