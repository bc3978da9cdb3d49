import type { AlertMessage } from '@/common/alerting/alert-message';
import type { ChannelRequest, Threads } from '@/common/alerting/channels/channel-request';
import { type ChannelSettings, secretsOf } from '@/common/alerting/channels/channel-settings';
import { writeMessage } from '@/common/alerting/channels/write-message';
import type { Clock } from '@/common/base/clock';
import type { Fetch } from '../http-client';
import type { DeliveryOutcome } from './delivery-outcome';
import { sendRemainingMail } from './mail-progress';
import { runProgram } from './run-program';
import { sendHttp } from './send-http';

export interface DeliveryTools {
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly channelId?: string;
  /** Threads started by this channel's earlier messages. */
  readonly threads?: Threads;
  /** See `DeliveryTerms`. */
  readonly mutesRecovery?: boolean | undefined;
  /** IANA name for formatting times. Default: the process's time zone. */
  readonly timeZone?: string;
  /** Notification programs allowed by the local configuration. Default: none. */
  readonly programs?: readonly string[];
  /** Additional trusted certificates for mail servers, as PEM. */
  readonly ca?: string;
  readonly fetch?: Fetch;
}

/** The process's time zone, used for times in messages. */
export function ownTimeZone(): string {
  return new Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** Delivers a message to a channel. Failures are returned as outcomes with secrets redacted. */
export async function deliver(
  channel: ChannelSettings,
  message: AlertMessage,
  tools: DeliveryTools,
): Promise<DeliveryOutcome> {
  const { threads = {}, timeZone = ownTimeZone(), channelId, mutesRecovery } = tools;
  const requests = writeMessage(channel, message, { threads, timeZone, channelId, mutesRecovery });
  let outcome: DeliveryOutcome = { is: 'refused', response: 'Nothing to send.' };
  for (const request of requests) {
    outcome = await send(request, message, tools);
    if (outcome.is !== 'delivered') break;
  }
  return { ...outcome, response: redactSecrets(outcome.response, secretsOf(channel)) };
}

function send(
  request: ChannelRequest,
  message: AlertMessage,
  tools: DeliveryTools,
): Promise<DeliveryOutcome> {
  const { clock, fetch = globalThis.fetch, programs = [], ca, threads = {} } = tools;
  switch (request.is) {
    case 'http':
      return sendHttp(request, { clock, fetch });
    case 'mail':
      return sendRemainingMail(request, { message, threads, ca });
    case 'exec':
      return runProgram(request, programs);
  }
}

/** Redacts secrets, since some receivers echo the request. */
function redactSecrets(text: string, secrets: readonly string[]): string {
  return secrets.reduce((kept, secret) => kept.replaceAll(secret, '…'), text);
}
