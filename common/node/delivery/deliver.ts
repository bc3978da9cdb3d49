import type { AlertMessage } from '@/common/alerting/alert-message';
import type { ChannelRequest, Threads } from '@/common/alerting/channels/channel-request';
import { type ChannelSettings, secretsOf } from '@/common/alerting/channels/channel-settings';
import { writeMessage } from '@/common/alerting/channels/write-message';
import type { Clock } from '@/common/base/clock';
import type { DeliveryOutcome } from './delivery-outcome';
import { sendRemainingMail } from './mail-progress';
import { runProgram } from './run-program';
import { type Fetch, sendHttp } from './send-http';

export interface DeliveryTools {
  readonly clock: Pick<Clock, 'wallMs'>;
  /** Conversations that earlier messages of this channel have begun. */
  readonly threads?: Threads;
  /** IANA name, for the moments in texts; that of this process unless given. */
  readonly timeZone?: string;
  /** Programs that this machine's own configuration allows for alerts; none unless given. */
  readonly programs?: readonly string[];
  /** Further certificates that mail servers may have; PEM. */
  readonly ca?: string;
  readonly fetch?: Fetch;
}

/** That of this process, in which messages say when something was. */
export function ownTimeZone(): string {
  return new Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** Takes a message to where a channel leads. Whatever goes wrong is an outcome, without secrets. */
export async function deliver(
  channel: ChannelSettings,
  message: AlertMessage,
  tools: DeliveryTools,
): Promise<DeliveryOutcome> {
  const { threads = {}, timeZone = ownTimeZone() } = tools;
  const requests = writeMessage(channel, message, { threads, timeZone });
  let outcome: DeliveryOutcome = { is: 'refused', response: 'Nothing to send.' };
  for (const request of requests) {
    outcome = await send(request, message, tools);
    if (outcome.is !== 'delivered') break;
  }
  return { ...outcome, response: withoutWords(outcome.response, secretsOf(channel)) };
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

/** Some receivers say back what they were sent. */
function withoutWords(text: string, secrets: readonly string[]): string {
  return secrets.reduce((kept, secret) => kept.replaceAll(secret, '…'), text);
}
