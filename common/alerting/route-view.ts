import { z } from 'zod';
import { moment } from '@/common/base/moment';
import { incidentId } from './alert-query';
import { type AlertRoute, alertRoute } from './alert-route';
import { alertingId } from './channel';

export const routeEdit = z.strictObject({
  /** Omit to create a route, which is evaluated last. */
  id: alertingId.optional(),
  ...alertRoute.shape,
});

export type RouteEdit = z.infer<typeof routeEdit>;

/** Routes in evaluation order. */
export interface RouteRow extends AlertRoute {
  readonly id: string;
  /** Number of firing alerts that the route matches. */
  readonly matching: number;
}

/** Previews the recipients of an alert. */
export const routeRequest = z.strictObject({
  /** An open or resolved incident. */
  incidentId,
  /** An unsaved route, which replaces the one with its ID or is appended. */
  route: routeEdit.optional(),
  /** Simulated alert time. Default: now. */
  atMs: moment.optional(),
});

export type RouteRequest = z.infer<typeof routeRequest>;

/** The channels that would be notified, and why. */
export interface RouteAnswer {
  /** The evaluated routes, in order. */
  readonly routes: readonly {
    readonly name: string;
    /** Descriptions of its matchers; empty if it matches everything. */
    readonly takes: readonly string[];
    /** The matcher that failed; null if the route matches. */
    readonly misses: string | null;
  }[];
  /** The earliest first. */
  readonly channels: readonly {
    readonly id: string;
    readonly name: string;
    readonly afterMs: number;
    /** Name of the route that selects the channel. */
    readonly route: string;
  }[];
  /** Channels that are disabled or have a higher minimum severity. */
  readonly refusing: readonly string[];
  /** Whether a silence would suppress any of the alerts. */
  readonly isSilenced: boolean;
}
