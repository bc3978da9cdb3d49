import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { withinBytes } from '@/agent/collectors/findings';
import type { Host } from '@/agent/collectors/host';
import { fact } from '@/agent/collectors/shape';
import { HOUR_MS } from '@/common/base/duration';
import { fileErrors } from '../error-output/file-errors';
import { journalErrors } from '../error-output/journal-errors';
import { perHost } from '../per-host';
import { runningServices, serviceTrees } from '../systemd/service-groups';

type UnitErrors = { name: string; per_minute?: number; source?: string; pending_reason?: string };

const INTERVAL_MS = 120_000;
const JOBS_MAX = 50;
/** The agent, transient units, and services that log attacks or the messages of others. */
const NEVER_COUNTED =
  /^(?:opsbro|run-|(?:sshd?|fail2ban|crowdsec|auditd|rsyslog|syslog-ng|systemd-journald)[.@])/;

const state = perHost<{ readMs?: number; jobs: Map<string, number> }>(() => ({ jobs: new Map() }));

/** Sources: the journal, and the log files that services hold open. No line leaves the host. */
export default defineCollector({
  name: 'error_output',
  summary: 'Error messages that each systemd service writes to the journal or its log files.',
  intervalMs: INTERVAL_MS,
  timeoutMs: 20_000,
  shape: {
    units: fact<UnitErrors[]>(
      'Running services, and jobs that logged errors in the last hour: name, per_minute, source, pending_reason.',
    ),
  },
  async collect({ host, parameters, signal }) {
    const trees = host.exists('/run/systemd/journal') ? serviceTrees(host) : undefined;
    if (trees === undefined || host.streamOutput === undefined)
      return notEligible('systemd-journald is not running');
    if (host.user.uid !== 0) return notEligible('reading the journal requires root');
    const ignored = parameters.texts('units_ignored');
    const isCounted = (name: string): boolean =>
      name.endsWith('.service') && !NEVER_COUNTED.test(name) && !ignored.includes(name);
    const running = [...runningServices(host, trees)].filter(([name]) => isCounted(name));
    const groups = new Map(running.map(([name, path]) => [name, `${trees.units}${path}`]));
    const [{ readMs }, nowMs] = [state(host), host.nowMs()];
    const spanMs = readMs === undefined ? INTERVAL_MS : Math.max(1_000, nowMs - readMs);
    const journal = await journalErrors(host, spanMs, signal);
    const files = await fileErrors(host, groups, spanMs);
    state(host).readMs = nowMs;
    const jobs = recentJobs(
      host,
      [...journal.keys()].filter((name) => isCounted(name) && !groups.has(name)),
    );
    const units = [...new Set([...groups.keys(), ...jobs])].sort().map((name): UnitErrors => {
      // The first run finds only the ends of the files.
      if (readMs === undefined) return { name, pending_reason: 'its errors are being counted' };
      const [inJournal = 0, inFiles] = [journal.get(name), files.get(name)];
      const isInFile = inFiles !== undefined && inFiles.perMinute > inJournal;
      const per_minute = Number((inJournal + (inFiles?.perMinute ?? 0)).toPrecision(3));
      return { name, per_minute, source: isInFile ? inFiles.path : `journalctl -u ${name}` };
    });
    return { kind: 'data', data: { units: withinBytes(units) } };
  },
});

/** A job is listed between its runs too, or only its errors would be learned. */
function recentJobs(host: Host, failing: readonly string[]): string[] {
  const [{ jobs }, nowMs] = [state(host), host.nowMs()];
  for (const [name, seenMs] of jobs) if (nowMs - seenMs > HOUR_MS) jobs.delete(name);
  for (const name of failing) if (jobs.has(name) || jobs.size < JOBS_MAX) jobs.set(name, nowMs);
  return [...jobs.keys()];
}
