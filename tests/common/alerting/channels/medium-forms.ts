import { z } from 'zod';

/** The documented fields and length limits of each service. */

const text = (max: number, min = 1) => z.string().min(min).max(max);
const link = z.url({ protocol: /^https?$/ });

const slackText = z.discriminatedUnion('type', [
  z.strictObject({ type: z.literal('plain_text'), text: text(3_000), emoji: z.boolean() }),
  z.strictObject({ type: z.literal('mrkdwn'), text: text(3_000), verbatim: z.boolean() }),
]);
const slackContent = {
  text: text(4_000),
  unfurl_links: z.boolean(),
  attachments: z
    .array(
      z.strictObject({
        color: z.string().regex(/^#[0-9a-f]{6}$/),
        blocks: z.array(z.strictObject({ type: z.literal('section'), text: slackText })).max(50),
      }),
    )
    .max(1)
    // Observed to fail from about 13,200.
    .refine((attachments) => JSON.stringify(attachments).length < 13_000),
};

export const slackWebhook = z.strictObject(slackContent);
export const slackMessage = z.strictObject({
  ...slackContent,
  channel: text(80),
  thread_ts: z
    .string()
    .regex(/^\d+\.\d+$/)
    .optional(),
  reply_broadcast: z.boolean().optional(),
});

export const discordMessage = z.strictObject({
  embeds: z
    .array(
      z.strictObject({
        description: text(4_096),
        color: z.int().min(0).max(0xffffff),
        timestamp: z.iso.datetime(),
      }),
    )
    .length(1),
  allowed_mentions: z.strictObject({ parse: z.array(z.never()) }),
});

const run = z.strictObject({
  type: z.literal('TextRun'),
  text: z.string(),
  size: z.enum(['Default', 'Medium']),
  weight: z.literal('Bolder').optional(),
  selectAction: z.strictObject({ type: z.literal('Action.OpenUrl'), url: link }).optional(),
});
const richText = z.strictObject({
  type: z.literal('RichTextBlock'),
  spacing: z.enum(['None', 'Medium']),
  inlines: z.array(run).min(1),
});
export const teamsMessage = z
  .strictObject({
    type: z.literal('message'),
    summary: text(300),
    attachments: z
      .array(
        z.strictObject({
          contentType: z.literal('application/vnd.microsoft.card.adaptive'),
          contentUrl: z.null(),
          content: z.strictObject({
            $schema: z.literal('http://adaptivecards.io/schemas/adaptive-card.json'),
            type: z.literal('AdaptiveCard'),
            version: z.literal('1.4'),
            msteams: z.strictObject({ width: z.literal('Full') }),
            body: z.array(
              z.union([
                richText,
                z.strictObject({
                  type: z.literal('Container'),
                  style: z.enum(['attention', 'warning', 'good', 'emphasis']),
                  bleed: z.boolean(),
                  items: z.array(richText).length(1),
                }),
              ]),
            ),
            actions: z
              .array(
                z.strictObject({ type: z.literal('Action.OpenUrl'), title: text(20), url: link }),
              )
              .max(6),
          }),
        }),
      )
      .length(1),
  })
  .refine((message) => Buffer.byteLength(JSON.stringify(message)) < 28_000);

export const telegramMessage = z.strictObject({
  chat_id: z.string().regex(/^(-?\d+|@\w+)$/),
  text: text(4_096),
  parse_mode: z.literal('HTML'),
  link_preview_options: z.strictObject({ is_disabled: z.literal(true) }),
  disable_notification: z.boolean(),
  reply_parameters: z
    .strictObject({ message_id: z.int(), allow_sending_without_reply: z.literal(true) })
    .optional(),
});

export const ntfyMessage = z.strictObject({
  topic: z.string().regex(/^[-_A-Za-z0-9]{1,64}$/),
  title: text(250),
  message: text(4_096).refine((message) => Buffer.byteLength(message) <= 4_096),
  tags: z.array(text(30)).max(5),
  priority: z.int().min(1).max(5),
  click: link.optional(),
});

export const gotifyMessage = z.strictObject({
  title: text(250),
  message: text(10_000),
  priority: z.int().min(0).max(10),
  extras: z.strictObject({
    'client::display': z.strictObject({ contentType: z.literal('text/plain') }),
    'client::notification': z.strictObject({ click: z.strictObject({ url: link }) }).optional(),
  }),
});

export const matrixMessage = z.strictObject({
  msgtype: z.literal('m.text'),
  body: text(30_000),
  format: z.literal('org.matrix.custom.html'),
  formatted_body: text(30_000),
  'm.mentions': z.strictObject({}),
  'm.relates_to': z
    .strictObject({
      rel_type: z.literal('m.thread'),
      event_id: z.string().startsWith('$'),
      is_falling_back: z.literal(true),
      'm.in_reply_to': z.strictObject({ event_id: z.string().startsWith('$') }),
    })
    .optional(),
});

const pagerdutyBase = {
  routing_key: z.string().length(32),
  dedup_key: text(255),
};
export const pagerdutyEvent = z.discriminatedUnion('event_action', [
  z.strictObject({ ...pagerdutyBase, event_action: z.enum(['resolve', 'acknowledge']) }),
  z.strictObject({
    ...pagerdutyBase,
    event_action: z.literal('trigger'),
    client: z.string(),
    client_url: link.optional(),
    links: z.array(z.strictObject({ href: link, text: z.string() })),
    payload: z.strictObject({
      summary: text(1_024),
      source: text(255),
      severity: z.enum(['critical', 'error', 'warning', 'info']),
      timestamp: z.iso.datetime(),
      custom_details: z.record(z.string(), z.unknown()),
    }),
  }),
]);

export const webhookEnvelope = z.strictObject({
  type: z.string().regex(/^alert\.[a-z]+$/),
  timestamp: z.iso.datetime(),
  data: z.looseObject({ id: text(100), kind: text(20), subject: text(300), text: text(70_000) }),
});
