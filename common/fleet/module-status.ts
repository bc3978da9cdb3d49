import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';

/** Status of an optional agent module, such as the DNS server. */
export const moduleStatus = z.object({
  /** Also the name of its section in `agent.yaml`. */
  name: machineText(64, 1),
  state: z.enum(['off', 'running', 'error']),
  /** What it is doing, or why it failed. */
  detail: machineText(4_096),
  /** Totals since the agent started. */
  counters: z.record(machineText(64, 1), z.number()),
});

export type ModuleStatus = z.infer<typeof moduleStatus>;
