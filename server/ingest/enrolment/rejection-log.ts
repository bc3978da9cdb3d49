import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { AuditService } from '@/server/platform/audit/audit-service';

export interface EnrolmentRejection {
  readonly tokenId: string;
  readonly address: string;
  /** The self-reported hostname. */
  readonly hostname: string;
  readonly reason: string;
}

/** Records rejected enrolments. */
export interface RejectionLog {
  note(refusal: EnrolmentRejection): Promise<void>;
  /** Only counted, because attempts with unknown tokens are unbounded. */
  countUnknownToken(): Promise<void>;
}

const WINDOW_MS = 60_000;
/** Maximum individual entries. The excess is summarised in one entry. */
const ROWS_MAX = 300;

/**
 * Writes one audit entry per rejection, up to 300 a minute. The excess and unknown tokens share a
 * summary entry, because unauthenticated clients must not fill a log that cannot be pruned.
 */
export function createRejectionLog(deps: {
  readonly audit: Pick<AuditService, 'recordAlone'>;
  readonly clock: Clock;
  readonly log: Log;
}): RejectionLog {
  const { audit, clock, log } = deps;
  let windowEndMs = 0;
  let rows = 0;
  let beyond = 0;
  let unknownCount = 0;

  async function write(target: string, name: string, after: object): Promise<void> {
    const change = { by: 'server', action: 'node.enrol-refused', target, targetName: name, after };
    await audit.recordAlone({ ...change, by: 'server' }).catch((error: unknown) => {
      log.error('failed to record a rejection', { ...after, reason: messageOf(error) });
    });
  }

  /** Writes the previous minute's summary at the next rejection. */
  async function recordCounts(): Promise<void> {
    const nowMs = clock.nowMs();
    if (nowMs < windowEndMs) return;
    const counts = {
      ...(beyond > 0 && { refusedWithoutARow: beyond }),
      ...(unknownCount > 0 && { withUnknownToken: unknownCount }),
    };
    [windowEndMs, rows, beyond, unknownCount] = [nowMs + WINDOW_MS, 0, 0, 0];
    if (Object.keys(counts).length > 0) await write('enrolment', '', counts);
  }

  return {
    async countUnknownToken() {
      await recordCounts();
      unknownCount += 1;
    },

    async note({ tokenId, hostname, ...refusal }) {
      log.warn('enrolment rejected', { tokenId, hostname, ...refusal });
      await recordCounts();
      rows += 1;
      if (rows > ROWS_MAX) beyond += 1;
      else await write(`enrolment-token:${tokenId}`, hostname, refusal);
    },
  };
}
