import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { processesOf } from '@/agent/collectors/service/running-programs';
import { fact } from '@/agent/collectors/shape';
import { nginxReloadProblem } from '../nginx-reload';

/** Sources: the error log and the worker processes of the nginx master process. */
export default defineCollector({
  name: 'webserver_reloads',
  summary: 'Reloads that the local nginx has rejected.',
  intervalMs: 10_000,
  shape: {
    servers: fact<{ name: string; problem: string }[]>(
      'Each server with name and problem, which is empty unless it rejected its last reload.',
    ),
  },
  async collect(context) {
    const pids = processesOf(context.host, ['nginx']);
    const problem = pids.length > 0 ? await nginxReloadProblem(context, pids) : undefined;
    if (problem === undefined) return notEligible('no local nginx with an error log file found');
    return { kind: 'data', data: { servers: [{ name: 'nginx', problem }] } };
  },
});
