import { createHash } from 'node:crypto';
import type { AlertMessage } from '@/common/alerting/alert-message';
import type { MailRequest, Threads } from '@/common/alerting/channels/channel-request';
import type { DeliveryOutcome } from './delivery-outcome';
import { sendMail } from './send-mail';

interface MailDelivery {
  readonly message: AlertMessage;
  readonly threads: Threads;
  readonly ca: string | undefined;
}

/**
 * Sends a notification to the recipients who do not have it yet. Progress is stored as the thread
 * of the first incident, which mail does not otherwise use.
 */
export async function sendRemainingMail(
  mail: MailRequest,
  { message, threads, ca }: MailDelivery,
): Promise<DeliveryOutcome> {
  const incidentId = message.incidents[0]?.id ?? '';
  // A retry can include newer changes, which all recipients need.
  const content = createHash('sha256')
    .update(JSON.stringify([message.id, message.incidents]))
    .digest('base64url');
  const [sentContent, ...sentTo] = (threads[incidentId] ?? '').split(',');
  const { accepted, ...outcome } = await sendMail(mail, {
    ca,
    accepted: sentContent === content ? sentTo : [],
  });
  if (accepted === undefined || incidentId === '') return outcome;
  return { ...outcome, threads: { [incidentId]: [content, ...accepted].join(',') } };
}
