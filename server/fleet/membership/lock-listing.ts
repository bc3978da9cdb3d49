import { grouped } from '@/common/base/grouped';
import type { RaftStatus } from '@/common/fleet/raft-status';
import type { LockHolder, ZoneJobRun, ZoneLocks } from '@/common/fleet/zone-locks';

export interface NodeHostname {
  readonly id: string;
  readonly hostname: string;
}

/** The reserved lease names of a zone job: its claim, its heartbeat and its end. */
const JOB_LEASE = /^opsbro\/(once|live|done)\/(.+)\/([^/]+)$/;
/** The permanent records of `command` rules are named like this job's claims. */
const RULE_RECORDS = 'opsbro/rule/';
/** The owner that `opsbro lock` sets. API clients choose their own. */
const COMMAND_OWNER = /^(\S+) pid \d+$/;

/** Separates a zone's leases into locks and job runs. */
export function listLeases(
  leases: RaftStatus['locks'],
  nodes: readonly NodeHostname[],
): Pick<ZoneLocks, 'locks' | 'jobs'> {
  const byHostname = grouped(nodes, ({ hostname }) => hostname);
  const holderOf = (owner: string): LockHolder => {
    const [node, other] = byHostname.get(COMMAND_OWNER.exec(owner)?.[1] ?? owner) ?? [];
    return { owner, nodeId: node !== undefined && other === undefined ? node.id : null };
  };
  const names = new Set(leases.map(({ name }) => name));
  const jobs = leases.flatMap(({ name, owner }): ZoneJobRun[] => {
    const [, kind, job = '', period = ''] = JOB_LEASE.exec(name) ?? [];
    if (kind !== 'once' || job.startsWith(RULE_RECORDS)) return [];
    const run = { job, period, ...holderOf(owner) };
    if (names.has(`opsbro/done/${job}/${period}`)) return [{ ...run, state: 'finished' }];
    return [{ ...run, state: names.has(`opsbro/live/${job}/${period}`) ? 'running' : 'no-result' }];
  });
  return {
    locks: leases
      .filter(({ name }) => !JOB_LEASE.test(name))
      .map((lock) => ({ ...lock, ...holderOf(lock.owner) }))
      .sort((one, other) => one.name.localeCompare(other.name) || one.token - other.token),
    jobs: jobs.sort(
      (one, other) => one.job.localeCompare(other.job) || other.period.localeCompare(one.period),
    ),
  };
}
