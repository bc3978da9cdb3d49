import { z } from 'zod';
import { defineOpenCollector, notEligible } from '@/agent/collectors/define-collector';
import { LastOutput } from '@/agent/collectors/logs/last-output';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { counter, each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { steadyMs } from '@/agent/collectors/steady-time';
import { watchKey } from '@/common/monitoring/watch-check';
import { type LogSearch, logSearch, resumeSearch, searchLog } from '../log-search';

const searches = z.record(z.string(), logSearch);

/** The search time of one run, shared by all log alerts. Those that are behind share a second one. */
const BUDGET_MS = 1_000;
/** The time for decompressing rotated files, shared by all log alerts. */
const ARCHIVES_MS = 15_000;
/** An alert that stops applying, as while groups are detected after a start, keeps its position. */
const SUSPENSION_MS = 3_600_000;

/** Sources: the files, journal units and containers of log alerts. The data never contains a log line. */
export default defineOpenCollector({
  name: 'log_alerts',
  summary: 'Matching lines for each log alert.',
  intervalMs: 10_000,
  timeoutMs: 30_000,
  shape: each(
    'check',
    group({
      source: fact('File, journal unit or container.'),
      place: fact('For a glob: the end of the output, which names the file of the last match.'),
      last_file: optional(fact('For a glob: the file of the last match.')),
      pattern: fact('Search pattern.'),
      window: fact('Period in which matches are counted.'),
      threshold: fact<number>('Matches that raise the alert.'),
      problem: fact('Reason that the log was not fully searched; otherwise empty.'),
      reason_code: optional(fact('Set to engine-down if the container engine does not respond.')),
      matches: gauge('count', 'Matching lines in the window.'),
      behind: gauge('count', 'Set to 1 if lines remain for the next run.'),
      gaps: counter('count', 'Times that lines were or may have been missed.'),
      skipped_bytes: counter('bytes', 'Bytes of a file that were skipped in floods.'),
      long_lines: counter('count', 'Lines that were too long to search in full.'),
    }),
  ),
  async collect(context) {
    const { agent, host, memory } = context;
    const alerts = [...agent.watches()].flatMap(([check, { log }]) =>
      log ? [{ check, watch: log }] : [],
    );
    const saved = memory.get('log_alerts', searches) ?? {};
    const next = Object.fromEntries(
      Object.entries(saved).flatMap(([check, search]): [string, LogSearch][] => {
        const { suspendedMs = steadyMs(host) } = search;
        const isKept = steadyMs(host) - suspendedMs < SUSPENSION_MS;
        return isKept ? [[check, { ...search, suspendedMs, isBehind: false }]] : [];
      }),
    );
    const archiveSignal = timeLimit(context.signal, ARCHIVES_MS);
    const lastOutput = await context.keep('containers', async () => new LastOutput());
    lastOutput.keepOnly(alerts.map(({ check }) => check));
    const data = [];
    const behindCount = Object.values(saved).filter(({ isBehind }) => isBehind).length;
    for (const { check, watch } of alerts) {
      const search = resumeSearch(saved[check], watch, host.wallMs());
      const budgetMs = BUDGET_MS / (search.isBehind ? behindCount : alerts.length);
      const task = { check, watch, search, budgetMs, archiveSignal, lastOutput };
      data.push([watchKey(check), await searchLog(context, task)] as const);
      next[check] = { ...search, suspendedMs: undefined };
    }
    // After a crash, matches are read again from the saved cursor, so only a first one is urgent.
    const isUrgent = alerts.some(({ check }) => hasCursor(next[check]) && !hasCursor(saved[check]));
    memory.set('log_alerts', next, { isUrgent });
    if (alerts.length === 0) return notEligible('no log alert applies to this node');
    return { kind: 'data', data: Object.fromEntries(data) };
  },
});

function hasCursor(search: LogSearch | undefined): boolean {
  return (search?.file ?? search?.journal ?? search?.container) !== undefined;
}
