import { z } from 'zod';
import { SEVERITIES, SUBJECT_KINDS } from '@/common/alerting/alert';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import { acknowledgement } from '@/common/alerting/silence';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { checkTraits, resultCodes } from '@/common/monitoring/check-traits';

const INCIDENTS_MAX = 2_000;
const SUBJECTS_MAX = 20_000;
const NOTIFIED_MAX = 10_000;
const CHANNELS_MAX = 200;
const SILENCES_MAX = 10_000;

const severity = z.enum(SEVERITIES);
const severityOrOk = z.enum([...SEVERITIES, 'ok']);
const key = machineText(512, 1);
const incidentId = z.string().regex(/^\d{1,15}$/, 'expected a number');

const condition = z.object({
  key,
  kind: z.enum(SUBJECT_KINDS),
  nodeId: machineText(64).nullable(),
  nodeName: machineText(255),
  zone: machineText(64),
  groups: z.array(machineText(128)).max(1_024),
  roles: z.array(machineText(200)).max(1_024).exactOptional(),
  check: machineText(255).nullable(),
  item: machineText(200).exactOptional(),
  neverWorked: z.boolean().exactOptional(),
  isMissing: z.boolean().exactOptional(),
  isAgentStopped: z.boolean().exactOptional(),
  traits: checkTraits.exactOptional(),
  ...resultCodes.shape,
  severity: severityOrOk,
  sinceMs: moment,
  text: machineText(16_384),
  isFlapping: z.boolean(),
});

const incident = z.object({
  id: incidentId,
  cause: machineText(1_024),
  title: machineText(2_048),
  severity: severityOrOk,
  openedMs: moment,
  closedMs: moment.nullable(),
  isSettled: z.boolean(),
  ack: acknowledgement.nullable(),
  joinedMs: moment,
  waitingMs: moment.nullable(),
  subjects: z
    .array(z.object({ condition, changedMs: moment, worst: severity, isGone: z.boolean() }))
    .max(SUBJECTS_MAX),
});

/**
 * The notification state that servers and agents exchange. Unknown fields are ignored, and the
 * engine-specific order of conditions is omitted.
 */
export const savedAlerts: z.ZodType<SavedAlerts> = z.object({
  lastNumber: z.number().int().min(0).max(Number.MAX_SAFE_INTEGER),
  incidents: z.array(incident).max(INCIDENTS_MAX),
  told: z
    .array(
      z.object({
        channelId: machineText(64, 1),
        incidentId,
        messages: z.number().int().min(0).max(1_000_000),
        lastMs: moment,
        // Absent in earlier versions.
        takenBy: machineText(128).nullable().default(null),
        isUndelivered: z.boolean().exactOptional(),
        subjects: z.record(
          key,
          z.object({
            severity: severityOrOk,
            isFlapping: z.boolean(),
            isMissing: z.boolean().exactOptional(),
            variant: machineText(64).exactOptional(),
            isRinging: z.boolean().exactOptional(),
            isUnconfirmed: z.boolean().exactOptional(),
            notifiedMs: moment.exactOptional(),
          }),
        ),
      }),
    )
    .max(NOTIFIED_MAX),
  channels: z
    .array(z.object({ channelId: machineText(64, 1), sentMs: z.array(moment).max(10_000) }))
    .max(CHANNELS_MAX),
  // Absent in earlier versions.
  endedSilenceIds: z.array(machineText(64, 1)).max(SILENCES_MAX).default([]),
});

/**
 * Agents pick random incident numbers above the server's range, so the numbers survive its return.
 */
export const AGENT_NUMBERS = { first: 1_000_000, count: 9_000_000 } as const;

export const NOTHING_SAVED: SavedAlerts = {
  lastNumber: 0,
  incidents: [],
  told: [],
  channels: [],
  endedSilenceIds: [],
};
