import { z } from 'zod';
import { moment } from '@/common/base/moment';
import { nodeRef } from '@/common/base/node-ref';
import { SEVERITIES } from './alert';
import { alertMatcher } from './alert-matcher';
import { incidentId } from './alert-query';
import { type AlertRoute, alertRoute, routeStep } from './alert-route';
import { alertingId } from './channel';
import type { ScheduleSpan } from './engine/notification-schedule';
import { rota, rotaOverride } from './rota';

const editedStep = routeStep.extend({
  rota: rota
    .extend({
      overrides: rota.shape.overrides.optional().describe('Default: keep the stored ones.'),
    })
    .nullable()
    .optional()
    .describe('Notify one of the channels at a time, for a week each. Null removes a stored rota.'),
});

export const routeEdit = z.strictObject({
  /** Omit to create a route, which is evaluated last, but before a catch-all route. */
  id: alertingId.optional(),
  ...alertRoute.shape,
  steps: z.array(editedStep).max(8),
});

export type RouteEdit = z.infer<typeof routeEdit>;

/** Routes in evaluation order. */
export interface RouteRow extends AlertRoute {
  readonly id: string;
  /** Number of current problems that reach the route, given its hours and the earlier routes. */
  readonly matching: number;
}

/** What a route does now. It is not part of `RouteRow`, which clients send back to save it. */
export interface RouteStatus {
  readonly id: string;
  /** False outside its active hours. */
  readonly isActive: boolean;
  /** Says which earlier routes take its alerts; null if none does. */
  readonly shadowed: string | null;
  /** By step, the ID of the channel on call; null without a rota, or if none is available. */
  readonly onCall: readonly (string | null)[];
}

/** What saving a route would do. */
export interface RouteCheck extends Pick<RouteRow, 'matching'>, Pick<RouteStatus, 'isActive'> {
  readonly warnings: readonly string[];
}

export const overrideEdit = rotaOverride.extend({
  routeId: alertingId,
  step: z
    .number()
    .int()
    .min(0)
    .max(7)
    .optional()
    .describe("Index of the step, from 0. Default: the route's only rota."),
});

export type OverrideEdit = z.infer<typeof overrideEdit>;

/** A hypothetical alert and a week. */
export const weekRequest = z.strictObject({
  severity: z.enum(SEVERITIES).default('critical'),
  nodeId: nodeRef.optional(),
  group: alertMatcher.shape.group,
  check: alertMatcher.shape.checks
    .unwrap()
    .element.optional()
    .describe('Such as linux.memory or monitors.shop. Default: a check that no route names.'),
  item: z.string().min(1).max(200).optional(),
  isNodeDown: z.boolean().default(false).describe('The alert of a node itself, not of a check.'),
  week: z
    .number()
    .int()
    .min(-520)
    .max(520)
    .default(0)
    .describe('0 for the seven days from today, 1 for the next seven.'),
  timeZone: z.string().trim().min(1).max(64).default('UTC').describe('Where the days begin.'),
});

export type WeekRequest = z.infer<typeof weekRequest>;

/** Who would be notified of an alert on each of seven days. */
export interface RouteWeek {
  readonly timeZone: string;
  readonly days: readonly {
    readonly startMs: number;
    readonly endMs: number;
    readonly spans: readonly ScheduleSpan[];
  }[];
  /** Number of selected nodes. */
  readonly nodes: number;
  /** The selected nodes, in sets that the same routes and silences match. `days` is for the first. */
  readonly nodeSets: readonly {
    readonly nodeId: string;
    readonly nodeName: string;
    readonly count: number;
  }[];
  /** Names in the request that the fleet does not have. */
  readonly warnings: readonly string[];
}

/** Previews the recipients of an alert. */
export const routeRequest = z.strictObject({
  /** An open or resolved incident. */
  incidentId,
  /** An unsaved route, which replaces the one with its ID or is added. */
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
