import type { Cancel } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import {
  FIXED_ZONE_PROTOCOL,
  type GossipSelf,
  type ModulesApplied,
  ZONE_MODULES_PROTOCOL,
  type ZonesApplied,
} from '@/common/protocol/zone-config';
import type { ServerLink } from './server-link';

/** Receives zone configuration from the server. */
export interface ZoneFollower {
  /** Sent to the server at the start of each session. */
  self(): GossipSelf;
  /**
   * @param payload the unvalidated configuration
   * @returns the applied state; undefined if it was rejected
   */
  take(payload: unknown): ZonesApplied | undefined;
  /** Calls the listener when the applied state must be reported again. */
  onApplied(listener: (applied: ZonesApplied) => void): Cancel;
}

interface FollowZones {
  readonly zones?: ZoneFollower;
  readonly log: Log;
}

/** Runs for the life of the connection. */
export function followZones(link: ServerLink, protocol: number, { zones, log }: FollowZones): void {
  if (zones === undefined) return;
  const confirm = ({ modules, ...applied }: ZonesApplied) => {
    const self = understoodBy(protocol, applied.self);
    const newer = protocol >= ZONE_MODULES_PROTOCOL &&
      modules && { modules: knownTo(protocol, modules) };
    link.confirmZones({ ...applied, self, ...newer }).catch((error: unknown) => {
      log.info('failed to confirm zone keys', { reason: messageOf(error) });
    });
  };
  const cancel = zones.onApplied(confirm);
  void link.ended.then(cancel);
  link.zones(understoodBy(protocol, zones.self()), (payload) => {
    const applied = zones.take(payload);
    if (applied !== undefined) confirm(applied);
  });
}

function knownTo(protocol: number, modules: ModulesApplied): ModulesApplied {
  const { isZoneFixed: _, ...older } = modules;
  return protocol >= FIXED_ZONE_PROTOCOL ? modules : older;
}

function understoodBy(protocol: number, { isLone = false, ...self }: GossipSelf): GossipSelf {
  return protocol >= 6 ? { ...self, isLone } : self;
}
