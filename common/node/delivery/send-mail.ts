import { rootCertificates } from 'node:tls';
import type { MailRequest } from '@/common/alerting/channels/channel-request';
import { isLoopback } from '@/common/alerting/channels/loopback';
import { type DeliveryOutcome, misconfigured } from './delivery-outcome';
import { networkErrorText } from './network-error-text';

const TIMEOUT_MS = 30_000;

export interface MailTools {
  /** PEM certificates to trust in addition to Node's, for self-hosted servers. */
  readonly ca?: string | undefined;
  /** Recipients who received this mail in an earlier attempt. */
  readonly accepted?: readonly string[];
}

export interface MailOutcome extends DeliveryOutcome {
  /** Set if only some recipients were deferred: those who need no retry. */
  readonly accepted?: readonly string[];
}

/** Sends an email over SMTP. Verifies certificates and never sends a password in clear text. */
export async function sendMail(
  mail: MailRequest,
  { ca, accepted = [] }: MailTools = {},
): Promise<MailOutcome> {
  const { host, port, security, user, password } = mail.server;
  if (security === 'none' && user !== '' && !isLoopback(host)) {
    return misconfigured('Sending a password requires an encrypted connection.');
  }
  // Loaded lazily: it uses several megabytes, and most processes never send email.
  const { default: nodemailer } = await import('nodemailer');
  const transport = nodemailer.createTransport({
    host,
    port,
    secure: security === 'tls',
    requireTLS: security === 'starttls',
    ignoreTLS: security === 'none',
    ...(user === '' ? {} : { auth: { user, pass: password } }),
    tls: { minVersion: 'TLSv1.2', ...(ca === undefined ? {} : { ca: [...rootCertificates, ca] }) },
    connectionTimeout: TIMEOUT_MS,
    greetingTimeout: TIMEOUT_MS,
    socketTimeout: TIMEOUT_MS,
    disableFileAccess: true,
    disableUrlAccess: true,
  });
  const pending = mail.to.filter((address) => !accepted.includes(address));
  try {
    const sent = await transport.sendMail({
      from: mail.from,
      to: [...mail.to],
      ...(pending.length > 0 && { envelope: { from: mail.from.address, to: pending } }),
      subject: mail.subject,
      text: mail.text,
      html: mail.html,
      messageId: mail.messageId,
      references: [...mail.references],
      ...(mail.references[0] === undefined ? {} : { inReplyTo: mail.references[0] }),
      // Suppress out-of-office replies.
      headers: { 'Auto-Submitted': 'auto-generated', 'X-Auto-Response-Suppress': 'All' },
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    const deferred = (sent.rejectedErrors ?? []).filter(
      ({ responseCode = 0 }) => responseCode < 500,
    );
    if (deferred.length > 0) {
      const reasons = deferred.map(({ recipient, response }) => `${recipient} (${response})`);
      return {
        is: 'failed',
        response: `The mail server deferred ${reasons.join(', ')}`.slice(0, 300),
        accepted: [...accepted, ...sent.accepted.map(String)],
      };
    }
    const refused = sent.rejected.map(String);
    const not = refused.length === 0 ? '' : `; rejected recipients: ${refused.join(', ')}`;
    return { is: 'delivered', response: `${sent.response}${not}`.slice(0, 300) };
  } catch (error) {
    // Mail servers treat frequent rejected attempts as a brute-force attack.
    const { mayRetryEarly: _, ...outcome } = outcomeOf(error);
    return outcome;
  } finally {
    transport.close();
  }
}

function outcomeOf(error: unknown): DeliveryOutcome {
  const { code, responseCode, response } = (error ?? {}) as SmtpError;
  const detail = (response ?? '')
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .slice(0, 300);
  // A 4xx reply to AUTH is a temporary failure, not a wrong password.
  if (code === 'EAUTH' && (responseCode ?? 500) >= 500) {
    return misconfigured(
      `SMTP authentication failed; enter the user and password again (${detail}).`,
    );
  }
  if (code === 'ETLS' && responseCode !== undefined) {
    return misconfigured(
      `The mail server does not support encryption; change the “Security” setting (${detail}).`,
    );
  }
  if (responseCode !== undefined) {
    const words = `The mail server rejected the message: ${detail}`;
    // 4xx is temporary. 5xx permanently rejects the message, sender or recipient (RFC 5321 §4.2.1).
    if (responseCode < 500) return { is: 'failed', response: words };
    return code === 'EMESSAGE' ? { is: 'refused', response: words } : misconfigured(words);
  }
  return { is: 'failed', response: `Cannot reach the mail server: ${networkErrorText(error)}.` };
}

interface SmtpError {
  readonly code?: string;
  readonly responseCode?: number;
  readonly response?: string;
}
