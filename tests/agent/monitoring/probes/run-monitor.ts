import { createSystemHost } from '@/agent/collectors/system-host';
import { runProbe } from '@/agent/monitoring/probes/run-probe';
import { monitorDefinition, type ProbedMonitor } from '@/common/monitoring/monitor';
import { probe } from '@/common/monitoring/probe';
import { probeOf } from '@/common/monitoring/probe-request';
import { systemClock } from '@/common/node/system-clock';

export const host = createSystemHost(systemClock);

/** Runs a definition through the server's and the agent's schemas. Returns `state: output`. */
export async function runMonitor(definition: object, secrets = {}): Promise<string> {
  const request = probe.parse(
    probeOf(monitorDefinition.parse(definition) as ProbedMonitor, secrets),
  );
  const { state, output } = await runProbe(request, host);
  return `${state}: ${output}`;
}
