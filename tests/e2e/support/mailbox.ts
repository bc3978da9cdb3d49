import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { SMTPServer } from 'smtp-server';

export interface Mailbox extends AsyncDisposable {
  readonly port: number;
  /** Subjects of the received emails, in order. */
  readonly subjects: readonly string[];
}

/** A real local SMTP server that accepts all mail without authentication. */
export async function openMailbox(): Promise<Mailbox> {
  const subjects: string[] = [];
  const server = new SMTPServer({
    authOptional: true,
    disabledCommands: ['STARTTLS'],
    async onData(stream, _, done) {
      const parts: Buffer[] = [];
      for await (const part of stream) parts.push(part as Buffer);
      const [, subject = ''] =
        /^Subject: (.*(?:\r\n[ \t].*)*)/m.exec(String(Buffer.concat(parts))) ?? [];
      subjects.push(subject.replace(/\r\n/g, ''));
      done();
    },
  });
  server.listen(0, '127.0.0.1');
  await once(server.server, 'listening');
  const { port } = server.server.address() as AddressInfo;
  return {
    port,
    subjects,
    [Symbol.asyncDispose]: () => new Promise((resolve) => server.close(() => resolve())),
  };
}
