import { z } from 'zod';
import { SEVERITIES } from '@/common/alerting/alert';
import { incidentId } from '@/common/alerting/alert-query';
import { acknowledgement } from '@/common/alerting/silence';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { checkTraits, resultCodes } from '@/common/monitoring/check-traits';
import { savedAlerts } from '@/common/protocol/saved-alerts';
import { LOCAL_SILENCES_MAX, localSilence } from './local-silence';

/** The peer request topic for alerts. */
export const ALERTS = 'alerts';

export const PROBLEMS_MAX = 500;
export const SUBJECTS_MAX = 2_000;
export const KEYS_MAX = 20_000;
export const PROBLEM_TEXT_MAX = 512;

/** A failing check, as reported by its agent. */
const problem = z.object({
  check: machineText(255, 1),
  severity: z.enum([...SEVERITIES, 'ok']),
  sinceMs: moment,
  text: machineText(PROBLEM_TEXT_MAX),
  isFlapping: z.boolean(),
  item: machineText(200, 1).exactOptional(),
  neverWorked: z.boolean().exactOptional(),
  isMissing: z.boolean().exactOptional(),
  traits: checkTraits.exactOptional(),
  ...resultCodes.shape,
});

export type Problem = z.infer<typeof problem>;

const keys = z.array(machineText(512, 1)).max(KEYS_MAX);

const problemReport = z.object({
  /** Each failing check as the worst of its items, which is all that older agents send and read. */
  problems: z.array(problem).max(PROBLEMS_MAX),
  /** Every check and item. One that is in none of the lists is no longer monitored. */
  subjects: z
    .object({
      failing: z.array(problem).max(SUBJECTS_MAX),
      /** Keys of those that were measured as OK. */
      passing: keys,
      /** Since when each of them has been OK, in the same order. */
      passingSinceMs: z.array(moment).max(KEYS_MAX).exactOptional(),
      /** Checks that have not run yet or did not fit. Their alerts stay as they are. */
      undecided: keys,
    })
    .exactOptional(),
});

export type ProblemReport = z.infer<typeof problemReport>;

/** Alert requests between agents while their server is offline. */
export const alertPeerRequest = z.discriminatedUnion('kind', [
  /** All problems of the sender, for the notifier. */
  problemReport.extend({
    kind: z.literal('problems'),
    /** The server serves other members, so the receiver would not notify by itself. */
    isLeftOut: z.boolean().exactOptional(),
  }),
  /** The current notification log, for members that may take over. */
  z.object({ kind: z.literal('told'), told: savedAlerts }),
  /** The sender's local silences that its server lacks, for the notifier and its standbys. */
  z.object({
    kind: z.literal('silences'),
    silences: z.array(localSilence).max(LOCAL_SILENCES_MAX),
  }),
  /** Requests a node's alerts. The response is `knownAlerts`. */
  z.object({ kind: z.literal('ask') }),
  /** Acknowledges or releases an incident. The response is true or an error. */
  z.object({ kind: z.literal('take'), incidentId, ack: acknowledgement.nullable() }),
]);

export type AlertPeerRequest = z.infer<typeof alertPeerRequest>;
