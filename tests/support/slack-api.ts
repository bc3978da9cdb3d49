import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type WebSocket, WebSocketServer } from 'ws';

interface Written {
  readonly channel: string;
  readonly thread_ts?: string;
  readonly reply_broadcast?: boolean;
  readonly attachments?: readonly { readonly text: string; readonly color: string }[];
  readonly blocks?: readonly { readonly text: { readonly type: string; readonly text: string } }[];
}

/** A body with all the fields that Slack's has, see tests/fixtures/slack/README.md. */
export function slackBody(name: string) {
  return JSON.parse(
    readFileSync(new URL(`../fixtures/slack/${name}.json`, import.meta.url), 'utf8'),
  );
}

/**
 * A mock Slack API on a real port. It accepts messages like Slack and delivers user messages to
 * Socket Mode apps.
 */
export class SlackApi implements AsyncDisposable {
  readonly botToken = 'xoxb-1-2-right';
  readonly appToken = 'xapp-1-right';
  readonly written: Written[] = [];
  /** Ids of envelopes that the app has acknowledged. */
  readonly acknowledged: string[] = [];
  /** Connections in Socket Mode so far. */
  connections = 0;
  readonly #server: Server;
  readonly #sockets: WebSocketServer;
  #said = 0;
  #isLocked = false;

  private constructor() {
    this.#server = createServer(async (request, response) => {
      const answer = this.#answer(request, await bodyOf(request));
      response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(answer));
    });
    this.#sockets = new WebSocketServer({ server: this.#server, path: '/link/' });
    this.#sockets.on('connection', (socket) => this.#welcome(socket));
  }

  static async start(): Promise<SlackApi> {
    const slack = new SlackApi();
    slack.#server.listen(0, '127.0.0.1');
    await once(slack.#server, 'listening');
    return slack;
  }

  get url(): string {
    return `http://${this.#host}/api`;
  }

  /**
   * Mentions the app in a channel.
   * @returns the event, for redelivery
   */
  mention(user: string, text: string) {
    return this.#event('app-mention', { user, text: `<@U0BOT> ${text}` });
  }

  /** Sends the app a direct message. */
  direct(user: string, text: string, more: Readonly<Record<string, string>> = {}) {
    return this.#event('message-im', { user, text, ...more });
  }

  /** Simulates an admin locking threads. */
  lockThreads(): void {
    this.#isLocked = true;
  }

  /** Sends an envelope, as Slack does after a lost acknowledgement or to refresh a connection. */
  say(envelope: unknown): void {
    for (const socket of this.#sockets.clients) socket.send(JSON.stringify(envelope));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets.clients) socket.terminate();
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, 'close');
  }

  get #host(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  #answer({ url, headers }: IncomingMessage, body: string) {
    const isOpening = url === '/api/apps.connections.open';
    const token = isOpening ? this.appToken : this.botToken;
    if (headers.authorization !== `Bearer ${token}`) return { ok: false, error: 'invalid_auth' };
    if (isOpening) {
      const opened = slackBody('connections-open');
      return { ...opened, url: opened.url.replace(/^wss:..[^/]+/, `ws://${this.#host}`) };
    }
    if (url !== '/api/chat.postMessage') return { ok: false, error: 'unknown_method' };
    const message = JSON.parse(body) as Written;
    if (this.#isLocked && message.thread_ts !== undefined) {
      return { ok: false, error: 'restricted_action_thread_locked' };
    }
    this.written.push(message);
    const answer = slackBody('post-message');
    const ts = `1767225601.${String(this.written.length).padStart(6, '0')}`;
    return { ...answer, channel: message.channel, ts, message: { ...answer.message, ts } };
  }

  #welcome(socket: WebSocket): void {
    this.connections += 1;
    socket.on('message', (data) => this.acknowledged.push(JSON.parse(String(data)).envelope_id));
    socket.send(JSON.stringify(slackBody('hello')));
  }

  #event(name: string, said: Readonly<Record<string, string>>) {
    this.#said += 1;
    const envelope = slackBody(name);
    const { payload } = envelope;
    const ts = `1767225600.${String(this.#said).padStart(6, '0')}`;
    const event = { ...payload.event, ...said, ts, event_ts: ts };
    const told = {
      ...envelope,
      envelope_id: `envelope-${this.#said}`,
      payload: { ...payload, event_id: `Ev${this.#said}`, event },
    };
    this.say(told);
    return told;
  }
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  for await (const part of request as AsyncIterable<Buffer>) parts.push(part);
  return String(Buffer.concat(parts));
}
