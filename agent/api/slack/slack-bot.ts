import { z } from 'zod';
import type { ResolvedSlackSettings } from '@/agent/config/slack-settings';
import { type CallServer, serverCall } from '@/agent/uplink/server-api/server-call';
import { slackRefusal } from '@/common/alerting/channels/kinds/slack';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Json } from '@/common/base/json';
import type { Log } from '@/common/base/log';
import { requestUrl } from '@/common/node/http-client';
import { replyToUser, type SlackSource } from './slack-commands';
import type { SlackEnvelope, WrittenToBot } from './slack-envelope';
import { SlackLink } from './slack-link';

const TIMEOUT_MS = 15_000;

const answerForm = z.looseObject({ ok: z.boolean(), url: z.string().optional() });

/**
 * Calls a Slack API method.
 * @throws {Error} if Slack is unreachable or rejects the call; the message is user-readable and
 *   omits the token
 */
async function callSlack(
  { api, token }: { readonly api: string; readonly token: string },
  method: string,
  body: Json,
): Promise<z.infer<typeof answerForm>> {
  const response = await requestUrl(`${api}/${method}`, {
    method: 'POST',
    headers: {
      authorization: `Bearer ${token}`,
      'content-type': 'application/json; charset=utf-8',
    },
    body: JSON.stringify(body),
    timeoutMs: TIMEOUT_MS,
  });
  if (!response.ok) throw new Error(`Slack returned HTTP ${response.status} for ${method}.`);
  const answer = JSON.parse(response.text) as Json;
  const read = answerForm.safeParse(answer);
  if (read.data?.ok) return read.data;
  throw new Error(slackRefusal(answer)?.refusal ?? `Slack call ${method} failed.`);
}

export interface SlackBotDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly choice: ResolvedSlackSettings;
  readonly agent: SlackSource;
}

const PAUSES_MS = [1, 5, 15, 60, 300].map((seconds) => seconds * 1_000);
const REMEMBERED = 200;

/**
 * Responds to Slack mentions and direct messages. It connects outbound, so no port is open. Its
 * permissions come only from the local configuration and cannot be extended remotely.
 */
export class SlackBot {
  readonly #deps: SlackBotDeps;
  /** Deduplicates events that Slack redelivers. */
  readonly #seen = new Set<string>();
  #link: SlackLink | undefined;
  #isStopped = false;
  #failures = 0;
  #cancel: Cancel = () => undefined;

  constructor(deps: SlackBotDeps) {
    this.#deps = deps;
  }

  start(): void {
    void this.#live();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
    this.#link?.close();
  }

  async #live(): Promise<void> {
    const { clock, log } = this.#deps;
    const reason = await this.#connect().catch(messageOf);
    this.#link?.close();
    this.#link = undefined;
    if (this.#isStopped) return;
    const pauseMs = PAUSES_MS[Math.min(this.#failures, PAUSES_MS.length - 1)] ?? 0;
    this.#failures += 1;
    log.info('disconnected from Slack', { reason, againMs: pauseMs });
    this.#cancel = clock.after(pauseMs, () => void this.#live());
  }

  /** @returns the reason why the connection closed */
  async #connect(): Promise<string> {
    const { choice, clock } = this.#deps;
    const { api, appToken: token } = choice;
    const { url = '' } = await callSlack({ api, token }, 'apps.connections.open', {});
    if (this.#isStopped) return 'the agent is stopping';
    this.#link = new SlackLink(url, clock, (envelope) => this.#take(envelope));
    return this.#link.ended;
  }

  #take({ type, written }: SlackEnvelope): void {
    if (type === 'hello') {
      this.#failures = 0;
      this.#deps.log.info('connected to Slack');
    }
    // Slack renews each connection every few hours.
    if (type === 'disconnect') this.#link?.close();
    if (written === undefined || this.#seen.has(written.eventId)) return;
    this.#seen.add(written.eventId);
    const [oldest = ''] = this.#seen;
    if (this.#seen.size > REMEMBERED) this.#seen.delete(oldest);
    void this.#answer(written);
  }

  /** Uses the permissions of the token configured by the host's owner. */
  #server(): CallServer | undefined {
    const { serverToken } = this.#deps.choice;
    if (serverToken === undefined) return undefined;
    const { serverUrl } = this.#deps.agent.info().uplink;
    return serverUrl === null ? undefined : serverCall({ url: serverUrl, token: serverToken });
  }

  async #answer({ user, channel, thread, text }: WrittenToBot): Promise<void> {
    const { choice, agent, log } = this.#deps;
    const { api, botToken: token, people } = choice;
    const by = { id: user, mayOrder: people.includes(user) };
    const answer = await replyToUser(text, { agent, by, server: this.#server() });
    log.info('Slack command received', { user, text: text.slice(0, 100) });
    const place = thread === undefined ? { channel } : { channel, thread_ts: thread };
    // Plain text prevents mentions and links in host data.
    const shown = { type: 'plain_text', text: answer, emoji: false };
    const body = { ...place, text: 'OpsBro', blocks: [{ type: 'section', text: shown }] };
    try {
      await callSlack({ api, token }, 'chat.postMessage', body);
    } catch (error) {
      log.warn('failed to reply in Slack', { reason: messageOf(error) });
    }
  }
}
