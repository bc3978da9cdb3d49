import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import {
  type GroupChange,
  type GroupMembership,
  groupChange,
  groupMembership,
} from '@/common/monitoring/detection';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';

/** All persisted group state. */
export interface StoredGroups {
  readonly memberships: readonly GroupMembership[];
  /** Oldest first. */
  readonly history: readonly GroupChange[];
}

const file = z.object({
  version: z.literal(1),
  memberships: z.array(z.unknown()),
  history: z.array(z.unknown()),
});

/** Persists the node's groups in one atomically replaced file. */
export class GroupStore {
  readonly #path: string;
  readonly #log: Log;

  constructor(path: string, log: Log) {
    this.#path = path;
    this.#log = log;
  }

  /** Skips damaged entries and keeps the rest. */
  read(): StoredGroups {
    try {
      const { memberships, history } = file.parse(JSON.parse(readFileSync(this.#path, 'utf8')));
      return {
        memberships: memberships.flatMap((each) => groupMembership.safeParse(each).data ?? []),
        history: history.flatMap((each) => groupChange.safeParse(each).data ?? []),
      };
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) {
        const fields = { path: this.#path, reason: messageOf(error) };
        this.#log.warn('invalid stored groups, detecting again', fields);
      }
      return { memberships: [], history: [] };
    }
  }

  /** A failed write logs a warning and does not affect groups. */
  write({ memberships, history }: StoredGroups): void {
    try {
      writeFileAtomic(this.#path, `${JSON.stringify({ version: 1, memberships, history })}\n`);
    } catch (error) {
      this.#log.warn('failed to save groups', { path: this.#path, reason: messageOf(error) });
    }
  }
}
