import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { nodeRef } from '@/common/base/node-ref';
import { PARAMETER_NAME_FORM } from '@/common/base/parameter';
import { GROUP_SET_LIMITS } from '@/common/expression/group-set/group-set';
import { SEVERITIES } from './alert';

/** The user-facing incident number. */
export const incidentId = z.string().regex(/^\d{1,15}$/, 'expected an alert ID');

/**
 * Status of an open incident. `needs-you`: neither acknowledged nor suppressed; `acknowledged`;
 * `held`: silenced, in maintenance or inhibited.
 */
export const INCIDENT_STATUSES = ['needs-you', 'acknowledged', 'held'] as const;
export type IncidentStatus = (typeof INCIDENT_STATUSES)[number];

const filter = {
  /** Case-insensitive search in the title, node name, check and output. */
  query: machineText(128).default(''),
  /** A group set expression; empty for every node. */
  group: machineText(GROUP_SET_LIMITS.length).default(''),
  nodeId: nodeRef.optional(),
  /** `linux.memory` */
  check: machineText(200, 1).optional(),
  severities: z.array(z.enum(SEVERITIES)).max(SEVERITIES.length).default([]),
};

const page = {
  /** Pagination cursor: `next` from the previous page. */
  after: machineText(128).optional(),
  limit: z.number().int().min(1).max(200).default(50),
};

/** List open incidents by severity, then newest first. `standings` does not affect the counts. */
export const incidentQuery = z.strictObject({
  ...filter,
  standings: z.array(z.enum(INCIDENT_STATUSES)).max(INCIDENT_STATUSES.length).default([]),
  ...page,
});
export type IncidentQuery = z.infer<typeof incidentQuery>;

/** List resolved incidents, most recently resolved first. */
export const incidentHistoryQuery = z.strictObject({
  ...filter,
  /** Only incidents that were open at some point in this time range. */
  sinceMs: moment.optional(),
  untilMs: moment.optional(),
  ...page,
});
export type IncidentHistoryQuery = z.infer<typeof incidentHistoryQuery>;

export const acknowledgeRequest = z.strictObject({
  id: incidentId,
  comment: z.string().trim().max(512).default(''),
  /** Expiry; null lasts until the incident closes. */
  untilMs: moment.nullable().default(null),
  /** Keep the acknowledgement when the incident worsens or gains subjects. */
  isSticky: z.boolean().default(false),
});
export type AcknowledgeRequest = z.infer<typeof acknowledgeRequest>;

export const noteRequest = z.strictObject({
  id: incidentId,
  text: z.string().trim().min(1, 'Enter a note.').max(4_096),
});
export type NoteRequest = z.infer<typeof noteRequest>;

export const noiseQuery = z.strictObject({ days: z.number().int().min(1).max(90).default(7) });

/** Simulate a check's past problems with different values. */
export const backtestRequest = z.strictObject({
  check: machineText(200, 1),
  nodeId: nodeRef.optional(),
  /** Only nodes in this group; a zone is written `zone:lyon`. */
  group: machineText(200, 1).optional(),
  /** Replay only this mount's samples. The actual problems still cover all mounts. */
  mount: machineText(512, 1).optional(),
  days: z.number().int().min(1).max(30).default(7),
  /** Trial values by parameter name. Other parameters keep each node's values. */
  parameters: z
    .record(
      z.string().regex(PARAMETER_NAME_FORM),
      z.union([z.number(), z.boolean(), machineText(256)]),
    )
    .default({}),
  /** Minimum problem duration. Default: the check's own setting. */
  forMs: z.number().int().min(0).max(86_400_000).optional(),
});
export type BacktestRequest = z.infer<typeof backtestRequest>;
