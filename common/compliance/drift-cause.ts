import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';

/** The maximum number of events per period; the newest are kept. */
export const HOST_EVENTS_MAX = 100;

/** An event from the host's own logs, not observed by the agent. */
export const hostEvent = z.object({
  atMs: moment,
  kind: z.enum(['package', 'login', 'boot']),
  /** `nginx 1.22.1-9 was installed`, `ada signed in from 192.0.2.7`. */
  text: machineText(512, 1),
});

export type HostEvent = z.infer<typeof hostEvent>;

export const hostEvents = z.array(hostEvent).max(HOST_EVENTS_MAX);

/** An event shortly before a rule drifted. */
export interface DriftCause {
  readonly atMs: number;
  readonly kind: HostEvent['kind'] | 'timeline';
  readonly text: string;
  /** Who made the change; empty if unknown. */
  readonly actor: string;
}

export interface DriftCauses {
  /** The period in which the drift may have occurred. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** Newest first. */
  readonly causes: readonly DriftCause[];
  /** Why host logs are unavailable; otherwise empty. */
  readonly note: string;
}
