import type { Demonstration, DemonstrationRequest } from '@/common/admin/demonstration';
import { AppError } from '@/common/base/errors';
import { Mailbox } from '@/server/platform/live/mailbox';

export type DemonstrationService = ReturnType<typeof createDemonstrationService>;

/** Connects the launcher, which simulates a fleet, to the UI, which must label it as a demo. */
export function createDemonstrationService() {
  const watchers = new Set<(state: Demonstration) => void>();
  let shown: Demonstration | null = null;
  let grant: ((request: DemonstrationRequest) => void) | undefined;

  return {
    /** Null if no demo is running. */
    now: () => shown,

    /** Receives a status update from the launcher. */
    update(state: Demonstration): void {
      shown = state;
      for (const watcher of watchers) watcher(state);
    },

    /** Yields the current status, then each change. */
    async *watch(signal: AbortSignal | undefined): AsyncGenerator<Demonstration | null, void> {
      using mailbox = new Mailbox<Demonstration>(signal);
      const watcher = (state: Demonstration) => mailbox.put('', state);
      watchers.add(watcher);
      try {
        yield shown;
        for await (const state of mailbox) yield* state;
      } finally {
        watchers.delete(watcher);
      }
    },

    /** @param how forwards user requests to the launcher */
    onTrigger(how: (request: DemonstrationRequest) => void): void {
      grant = how;
    },

    /** @throws {AppError} CONFLICT if no demo is running; NOT_FOUND for an unknown incident */
    trigger(request: DemonstrationRequest): void {
      if (shown === null || grant === undefined) {
        throw new AppError('CONFLICT', 'Demo mode is off. Start the server with --demo.');
      }
      if ('cause' in request && !shown.incidents.some(({ name }) => name === request.cause)) {
        throw new AppError('NOT_FOUND', `Demo incident ${request.cause} not found.`);
      }
      grant(request);
    },
  };
}
