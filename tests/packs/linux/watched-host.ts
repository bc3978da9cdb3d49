import { z } from 'zod';
import type { Collector } from '@/agent/collectors/define-collector';
import { flatten } from '@/agent/collectors/flatten';
import type { Host } from '@/agent/collectors/host';
import { RunningChecks } from '../../agent/monitoring/checks/running-checks';
import { packParameters, shippedPack } from '../../support/pack-parameters';
import { collectWith, hostWith, memoryOf } from '../../support/recorded-host';
import { movingHost } from './moving-host';

/** Real collectors and checks of a pack on a host whose state the test supplies. */
export function watchedHost(pack: string, collectors: Collector[], values = {}) {
  const agent = new RunningChecks(shippedPack(pack));
  const parameters = packParameters(pack, values);
  let moving = movingHost(hostWith({}));
  agent.data = { hypervisor: { container: 'none' } };
  return {
    agent,
    /** Collectors lose their caches too, and by default also their stored memory. */
    restart({ keepsMemory = false } = {}) {
      const memory = memoryOf(moving.host);
      moving = movingHost(hostWith({}));
      for (const key of keepsMemory ? memory.keys() : [])
        memoryOf(moving.host).set(key, memory.get(key, z.unknown()));
      agent.restart();
    },
    /** @returns the state changes of items during that many 30-second runs */
    async see(state: Host, times = 3) {
      const changes: string[] = [];
      for (let at = 0; at < times; at++) {
        moving.moveTo({ ...state, nowMs: () => agent.clock.nowMs() });
        for (const collector of collectors) {
          const { kind, data } = await collectWith(parameters, collector, moving.host);
          if (data) flatten(collector.name, collector.shape, data);
          agent.data[collector.name] = data ?? kind;
        }
        changes.push(...(await agent.collect()));
      }
      return changes.sort();
    },
  };
}
