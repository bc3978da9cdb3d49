import { join } from 'node:path';
import type { AgentConfig } from '@/agent/config/config';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { SampleStore } from './sample-store';

/**
 * @returns undefined if the store is disabled or its directory is unusable; the agent runs without
 *   it
 */
export function openSampleStore(
  { dataDirectory, store: { enabled, bytes } }: AgentConfig,
  { clock, log }: { readonly clock: Clock; readonly log: Log },
): SampleStore | undefined {
  if (!enabled) return undefined;
  const directory = join(dataDirectory, 'samples');
  try {
    return new SampleStore({ clock, log, directory, bytes });
  } catch (error) {
    log.error('local sample storage is unavailable', { directory, reason: messageOf(error) });
    return undefined;
  }
}
