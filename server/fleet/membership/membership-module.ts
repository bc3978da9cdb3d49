import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import type { Claims } from '@/server/platform/jobs/claims';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import type { Bus } from '@/server/platform/live/bus';
import type { RequestService } from '@/server/platform/requests/request-service';
import { expireMemberEvents, MEMBER_EVENTS_RETENTION_MS } from './member-event-store';
import { createMembershipService, type MembershipServiceDeps } from './membership-service';
import { createOpinionStore } from './opinion-store';
import { PeerFailureDetector } from './peer-failure-detector';

export interface MembershipModuleDeps {
  readonly lifecycle: Lifecycle;
  readonly database: Database;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
  readonly claims: Claims;
  readonly requests: RequestService;
  readonly nodes: MembershipServiceDeps['nodes'];
}

/** Evaluates and serves the membership that nodes report. */
export function openMembershipModule(deps: MembershipModuleDeps) {
  const { database, requests, claims } = deps;
  const opinions = createOpinionStore(database);
  const detector = new PeerFailureDetector({ ...deps, opinions, claim: claims.claim('peers') });
  detector.start();
  deps.lifecycle.onStop(() => detector.stop());
  deps.lifecycle.onExpire('member events', (nowMs) =>
    expireMemberEvents(database, nowMs - MEMBER_EVENTS_RETENTION_MS),
  );
  return {
    membership: createMembershipService({ ...deps, ask: requests.ask }),
  };
}
