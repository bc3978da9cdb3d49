import type { ServerHealth } from '@/common/admin/server-health';
import type { StatusKind } from '../ui/status';

interface HealthStatus {
  readonly kind: StatusKind;
  readonly word: string;
  readonly sentence: string;
}

/** Shared icons and labels for the three server health states. */
export const HEALTH_STATUS: Readonly<Record<ServerHealth['state'], HealthStatus>> = {
  ok: { kind: 'ok', word: 'OK', sentence: 'The server is healthy.' },
  degraded: {
    kind: 'warning',
    word: 'Degraded',
    sentence: 'The server is running but needs attention.',
  },
  failing: { kind: 'critical', word: 'Failing', sentence: 'The server is failing.' },
};
