import { z } from 'zod';
import { parseDuration } from '@/common/base/duration';
import { storable } from '@/common/base/text';

/** Truncate instead of rejecting, which would make Alertmanager drop the whole batch. */
const text = z.string().transform((whole) => storable(whole.slice(0, 1_024)));
const labels = z.record(z.string(), text);
/** A link shown to users. Anything other than a web URL is discarded. */
const page = z.unknown().transform((payload) => {
  const found = z
    .url({ protocol: /^https?$/ })
    .max(2_048)
    .safeParse(payload);
  return found.success ? storable(found.data) : '';
});

/** Prometheus Alertmanager webhook payload. Other fields are ignored. */
export const alertmanagerMessage = z.object({
  alerts: z
    .array(
      z.object({
        status: z.enum(['firing', 'resolved']),
        labels,
        annotations: labels.default({}),
        startsAt: z.string().max(64),
        /** Link to the alert's source in Prometheus. */
        generatorURL: page.default(''),
        fingerprint: z.string().regex(/^[\w-]{1,64}$/),
      }),
    )
    .max(10_000),
  receiver: z.string().optional(),
  /** A message lists all alerts of its group that are neither silenced nor inhibited. */
  groupKey: z.string().optional(),
  /** How many alerts `max_alerts` removed from the message. */
  truncatedAlerts: z.number().int().min(0).optional(),
  /** The route's `repeat_interval`, from the webhook URL. Alerts expire after two missed repeats. */
  repeatInterval: z
    .string()
    .refine((value) => (parseDuration(value) ?? 0) > 0, 'expected a duration such as 4h')
    .optional(),
});

export type AlertmanagerMessage = z.infer<typeof alertmanagerMessage>;
