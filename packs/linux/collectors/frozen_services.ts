import { z } from 'zod';
import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Finding } from '@/agent/collectors/findings';
import type { Host } from '@/agent/collectors/host';
import { fact } from '@/agent/collectors/shape';
import { socketHolders } from '@/agent/collectors/sockets/socket-owners';
import { grouped } from '@/common/base/grouped';
import { perHost } from '../per-host';
import { cgroupOf } from '../processes/stale-processes';
import { acceptQueues } from '../sockets/accept-queues';
import { nextReading, type WatchedQueue } from '../sockets/stalled-queues';
import { suspendedServices } from '../systemd/suspended-services';

const NAME = 'frozen_services';
const FINDINGS_MAX = 100;
/** An outage of the OpsBro server has its own alert. */
const SERVER_UNIT = 'opsbro-server.service';

const savedState = z.object({
  /** The inodes of sockets that have had a queue since the first run. */
  unused: z.array(z.string()),
  /** The queue lengths of stalled sockets, by inode. */
  stalled: z.record(z.string(), z.number()),
});

/** Sources: `/proc/net/{tcp,tcp6,unix}`, and the process states of systemd services. */
export default defineCollector({
  name: NAME,
  summary: 'Services that are suspended or do not accept their connections.',
  intervalMs: 30_000,
  timeoutMs: 15_000,
  shape: { findings: fact<Finding[]>('Frozen services and programs: name, state and text.') },
  async collect({ host, memory, parameters }) {
    if (!host.exists('/proc/net/tcp')) return notEligible('/proc/net/tcp not found');
    const saved = memory.get(NAME, savedState);
    const last = history(host);
    const found = await acceptQueues(host);
    const unused = found
      .map(({ inode }) => inode)
      .filter((id) => saved?.unused.includes(id) ?? true);
    last.queues = found
      .filter(({ inode }) => !unused.includes(inode))
      .map((queue) => {
        const stalledLength = saved?.stalled[queue.inode];
        const restored = stalledLength ? { ...queue, evidence: 0, stalledLength } : undefined;
        return nextReading(
          last.queues.find(({ inode }) => inode === queue.inode) ?? restored,
          queue,
        );
      });
    const stalled = last.queues.flatMap(({ inode, stalledLength }) =>
      stalledLength === undefined ? [] : [[inode, stalledLength] as const],
    );
    memory.set(NAME, { unused, stalled: Object.fromEntries(stalled) }, { isUrgent: true });
    const findings = await findingsOf(host, last.queues, suspendedServices(host));
    const ignored = [...parameters.texts('units_ignored'), SERVER_UNIT];
    const watched = findings.filter(({ name }) => !ignored.includes(name));
    return { kind: 'data', data: { findings: watched.slice(0, FINDINGS_MAX) } };
  },
});

const history = perHost(() => ({
  queues: [] as readonly WatchedQueue[],
  /** By inode. Finding an owner is expensive. */
  owners: new Map<string, string | undefined>(),
}));

async function findingsOf(
  host: Host,
  queues: readonly WatchedQueue[],
  suspended: readonly string[],
): Promise<Finding[]> {
  const suspect = queues.filter((each) => each.stalledLength !== undefined || suspended.length > 0);
  const owners = await ownersOf(host, suspect);
  const byOwner = grouped(
    suspect.filter(
      ({ inode, stalledLength }) =>
        stalledLength !== undefined || suspended.includes(owners.get(inode) ?? ''),
    ),
    ({ inode, address }) => owners.get(inode) ?? address,
  );
  return [...new Set([...byOwner.keys(), ...suspended])].map((name): Finding => {
    const addresses = [...new Set(byOwner.get(name)?.map(({ address }) => address))].slice(0, 3);
    const cause = suspended.includes(name) ? 'its process is suspended' : '';
    if (addresses.length === 0)
      return { name, state: 'warning', text: `${name} is frozen: ${cause}` };
    const waiting = `is not accepting the connections that wait on ${addresses.join(', ')}`;
    const text = cause ? `${name} is frozen: ${cause}, and it ${waiting}` : `${name} ${waiting}`;
    return { name, state: 'critical', text };
  });
}

/** The system service that holds each socket, or else the program. */
async function ownersOf(
  host: Host,
  queues: readonly WatchedQueue[],
): Promise<ReadonlyMap<string, string | undefined>> {
  const last = history(host);
  const inodes = queues.map(({ inode }) => inode);
  const unknown = new Set(inodes.filter((inode) => !last.owners.has(inode)));
  const pids = unknown.size > 0 ? (await socketHolders(host, unknown)).pids : undefined;
  const ownerOf = (pid: string | undefined): string | undefined => {
    if (pid === undefined) return undefined;
    const { path, unit } = cgroupOf(host, pid);
    const isService = unit?.endsWith('.service') && path.startsWith('/system.slice/');
    return isService ? unit : host.tryText(`/proc/${pid}/comm`)?.trim();
  };
  last.owners = new Map(
    inodes.map((inode) => [inode, last.owners.get(inode) ?? ownerOf(pids?.get(inode))]),
  );
  return last.owners;
}
