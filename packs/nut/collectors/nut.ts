import { z } from 'zod';
import type { CollectorMemory } from '@/agent/collectors/collector-memory';
import { defineCollector } from '@/agent/collectors/define-collector';
import { exchange } from '@/agent/collectors/network/exchange';
import { queryService } from '@/agent/collectors/service/query-service';
import { ServiceWatch } from '@/agent/collectors/service/service-presence';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { steadyMs } from '@/agent/collectors/steady-time';
import { isWholeList, parseUpsNames, parseVariables, type UpsReply } from '../nut-protocol';
import { isOff, type UpsStatus, upsMetrics, upsStatus } from '../ups-status';

/** Source: `LIST UPS` and `LIST VAR` of the NUT network protocol, which need no login. */
export default defineCollector({
  name: 'nut',
  summary: 'UPS power, battery and load, from Network UPS Tools.',
  intervalMs: 10_000,
  shape: {
    available: gauge(
      'count',
      'Set to 1 if the service responds, 0 if it is expected to but does not.',
    ),
    problem: optional(fact('Reason the service is unavailable.')),
    latency_ms: optional(gauge('ms', 'Time to connect and receive the list of UPSes.')),
    count: optional(gauge('count', 'Configured UPSes.')),
    units: optional(
      fact<UpsStatus[]>('Each UPS: name, status flags, power source, alarm and any problem.'),
    ),
    ups: optional(
      each(
        'ups',
        group({
          charge_percent: optional(gauge('percent', 'Battery charge.')),
          runtime: optional(gauge('seconds', 'Estimated runtime on battery.')),
          load_percent: optional(gauge('percent', 'Load as a percentage of the capacity.')),
        }),
      ),
    ),
  },
  collect({ host, parameters, memory, signal }) {
    const address = { host: parameters.text('host'), port: parameters.whole('port') };
    return queryService(
      { host, parameters, memory, signal },
      {
        watch,
        address,
        permissionFix: 'Allow the agent to connect to upsd: see LISTEN in upsd.conf.',
        async ask(limit) {
          const list = async (what: string): Promise<string> => {
            const request = `LIST ${what}\n`;
            return String(
              await exchange({ to: address, request, isWhole: isWholeList, signal: limit }),
            );
          };
          const begunMs = host.nowMs();
          const names = parseUpsNames(await list('UPS'));
          const latencyMs = host.nowMs() - begunMs;
          const replies: [name: string, reply: UpsReply][] = [];
          for (const name of names) replies.push([name, parseVariables(await list(`VAR ${name}`))]);
          const offMs = timeOff(memory, replies, steadyMs(host));
          const measured = replies.flatMap(([name, reply]) =>
            typeof reply === 'string' ? [] : [[name, upsMetrics(reply)] as const],
          );
          return {
            kind: 'data',
            data: {
              available: 1,
              latency_ms: latencyMs,
              count: names.length,
              units: replies.map(([name, reply]) => upsStatus(name, reply, offMs.get(name) ?? 0)),
              ups: Object.fromEntries(measured),
            },
          };
        },
      },
    );
  },
});

const OFF_SINCE = 'nut:off-since';

/** How long each output has been off, by the name of its UPS. */
function timeOff(
  memory: CollectorMemory,
  replies: readonly (readonly [name: string, reply: UpsReply])[],
  wallMs: number,
): ReadonlyMap<string, number> {
  const before = new Map(memory.get(OFF_SINCE, z.array(z.tuple([z.string(), z.number()]))));
  const since = replies
    .filter(([, reply]) => isOff(reply))
    .map(([name]) => [name, Math.min(wallMs, before.get(name) ?? wallMs)] as const);
  memory.set(OFF_SINCE, since);
  return new Map(since.map(([name, sinceMs]) => [name, wallMs - sinceMs]));
}

const watch = new ServiceWatch({
  pack: 'nut',
  name: 'upsd',
  programs: ['upsd'],
});
