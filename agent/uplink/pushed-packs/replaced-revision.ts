import { AppError } from '@/common/base/errors';
import type { PackServer } from '../pack-follower';

/** The server serves only the files of a node's current revisions. */
export class ReplacedRevision extends Error {}

/** Distinguishes a revision that was replaced during its transfer from one that is invalid. */
export function noticingReplaced(server: PackServer): PackServer {
  return {
    nowMs: () => server.nowMs(),
    texts: (hashes) =>
      server.texts(hashes).catch((error: unknown) => {
        const isReplaced = AppError.is(error) && error.code === 'FORBIDDEN';
        throw isReplaced ? new ReplacedRevision(error.message) : error;
      }),
  };
}
