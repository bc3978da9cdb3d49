import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { percentOf } from '@/agent/collectors/percent-of';
import { gauge, optional } from '@/agent/collectors/shape';
import { perHost } from '../per-host';
import { RecentIncrease } from '../recent-increase';
import { detectContainer } from '../virtualisation/container';

/** Sources: `/proc/sys/fs/file-nr`, `/proc/sys/net/netfilter` and `/proc/vmstat`. */
export default defineCollector({
  name: 'kernel_limits',
  summary: 'File descriptor and connection tracking usage, and recent OOM kills.',
  intervalMs: 60_000,
  shape: {
    files_percent: optional(gauge('percent', 'Open files as a percentage of fs.file-max.')),
    conntrack_percent: optional(
      gauge('percent', 'Tracked connections as a percentage of nf_conntrack_max.'),
    ),
    recent_oom_kills: optional(gauge('count', 'OOM kills observed in the last 30 minutes.')),
  },
  async collect({ host }) {
    if (detectContainer(host) !== 'none')
      return notEligible("kernel limits belong to the container's host");
    const read = (name: string) =>
      host.tryText(`/proc/sys/${name}`)?.match(/\d+/g)?.map(Number) ?? [];
    const [files, , filesMax] = read('fs/file-nr');
    const [tracked] = read('net/netfilter/nf_conntrack_count');
    const [trackedMax] = read('net/netfilter/nf_conntrack_max');
    const data = {
      files_percent: percentOf(files, filesMax),
      conntrack_percent: percentOf(tracked, trackedMax),
      recent_oom_kills: recentOomKills(host),
    };
    if (Object.values(data).every((value) => value === undefined))
      return notEligible('no kernel limits found in /proc');
    return { kind: 'data', data };
  },
});

const oomKills = perHost(() => new RecentIncrease(30 * 60_000));

function recentOomKills(host: Host): number | undefined {
  const total = /^oom_kill (\d+)/m.exec(host.tryText('/proc/vmstat') ?? '')?.[1];
  if (total === undefined) return undefined;
  oomKills(host).record(host.nowMs(), Number(total));
  return oomKills(host).total(host.nowMs());
}
