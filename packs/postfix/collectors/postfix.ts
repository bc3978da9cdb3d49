import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { notQueried } from '@/agent/collectors/service/query-service';
import { ServiceWatch } from '@/agent/collectors/service/service-presence';
import { fact, gauge, optional } from '@/agent/collectors/shape';
import { readQueues } from '../read-queues';

/** Source: the queue directory, see qmgr(8). Messages are never opened. */
export default defineCollector({
  name: 'postfix',
  summary: 'Postfix status and mail queues.',
  intervalMs: 30_000,
  timeoutMs: 20_000,
  shape: {
    problem: optional(fact('Reason the queue cannot be read.')),
    available: gauge('count', 'Set to 1 if the master process is running, otherwise 0.'),
    queued: gauge('count', 'Messages in the maildrop, incoming, active and deferred queues.'),
    maildrop: gauge('count', 'Local submissions awaiting pickup.'),
    incoming: gauge('count', 'New messages awaiting the queue manager.'),
    active: gauge('count', 'Messages being delivered.'),
    deferred: gauge('count', 'Messages awaiting another delivery attempt.'),
    hold: gauge('count', 'Messages on hold.'),
    corrupt: gauge('count', 'Damaged queue files.'),
    waiting_seconds: gauge(
      'seconds',
      'Longest wait in a sample of the maildrop and incoming queues.',
    ),
  },
  async collect(context) {
    const { host, parameters } = context;
    const path = parameters.text('queue_directory');
    if (!host.exists(`${path}/active`)) return notEligible(`no Postfix queue found in ${path}`);
    // An unreadable queue would look empty.
    if (
      !host.exists(`${path}/active/.`) ||
      (host.exists(pidFile(path)) && host.tryText(pidFile(path)) === undefined)
    )
      return notQueried(`cannot read ${path}: permission denied`, 'Run the agent as root.');
    const isRunning = masterRuns(host, path);
    if (isRunning) watch.answered(context);
    else if (!host.exists(pidFile(path)) || !watch.isExpected(context))
      return notEligible('Postfix is not running, and was never started or is not enabled at boot');
    return {
      kind: 'data',
      data: { available: Number(isRunning), ...(await readQueues(host, path)) },
    };
  },
});

const watch = new ServiceWatch({
  pack: 'postfix',
  name: 'Postfix',
  programs: ['master'],
  executables: ['postfix'],
});

const pidFile = (directory: string) => `${directory}/pid/master.pid`;

/** The PID file outlives the process. A stopped or zombie process does not count. */
function masterRuns(host: Host, directory: string): boolean {
  const pid = Number(host.tryText(pidFile(directory)));
  return /^\d+ \(master\) [RSD]/.test(host.tryText(`/proc/${pid}/stat`) ?? '');
}
