import { z } from 'zod';
import type { DemonstrationRequest } from '@/common/admin/demonstration';
import { type Demonstration, demonstration } from '@/common/admin/demonstration';
import { messageOf } from '@/common/base/errors';
import { zoneName } from '@/common/fleet/member';

/** IPC messages from the server to its launcher. */
export type LauncherMessage =
  | { readonly kind: 'listening'; readonly url: string }
  | { readonly kind: 'step'; readonly step: string }
  | {
      readonly kind: 'ready';
      readonly url: string;
      readonly port: number;
      readonly setUpLink: string | undefined;
      /** The fingerprint of the server's identity key. */
      readonly serverKey: string;
      /** The server URL for the local agent. */
      readonly agentUrl: string;
      /** The SHA-256 of the self-signed certificate, which browsers do not trust. */
      readonly ownCertificate: string | undefined;
    }
  | { readonly kind: 'failed'; readonly message: string }
  | { readonly kind: 'enrolled'; readonly nodeId: string }
  | { readonly kind: 'wish'; readonly wish: DemonstrationRequest };

export interface NewAgent {
  readonly publicKey: Uint8Array<ArrayBuffer>;
  readonly hostname: string;
  /** Empty for the default zone. */
  readonly zone: string;
}

export interface LauncherRequests {
  /** @returns the node's id */
  enrol(agent: NewAgent): Promise<string>;
  /** Shows the demo notice and its status on every page. */
  demonstrate(state: Demonstration): void;
}

const request = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('enrol'),
    /** Raw Ed25519 public key, 32 bytes in base64. */
    publicKey: z.string().regex(/^[A-Za-z0-9+/]{43}=$/),
    hostname: z.string().min(1).max(255),
    zone: z.union([z.literal(''), zoneName]).default(''),
  }),
  z.strictObject({ kind: z.literal('demonstrate'), told: demonstration }),
]);

/**
 * The IPC channel to `npm start`, writable only by the parent process. Without a launcher, the
 * server prints its startup information and enrols no agents this way.
 */
export function createLauncherLink() {
  const send = process.send?.bind(process);

  return {
    send(message: LauncherMessage): void {
      if (send !== undefined) send(message);
      else print(message);
    },

    /** If the launcher exits, nothing else would stop this server. */
    onGone(callback: () => void): void {
      if (send !== undefined) process.on('disconnect', callback);
    },

    serve(requests: LauncherRequests): void {
      process.on('message', (message) => {
        const asked = request.safeParse(message);
        if (!asked.success) {
          return void send?.({ kind: 'failed', message: z.prettifyError(asked.error) });
        }
        answer(asked.data, requests)
          .then((reply) => reply !== undefined && send?.(reply))
          .catch((error: unknown) => send?.({ kind: 'failed', message: messageOf(error) }));
      });
    },
  };
}

async function answer(
  asked: z.infer<typeof request>,
  { enrol, demonstrate }: LauncherRequests,
): Promise<LauncherMessage | undefined> {
  switch (asked.kind) {
    case 'enrol': {
      const { hostname, zone } = asked;
      const publicKey = new Uint8Array(Buffer.from(asked.publicKey, 'base64'));
      return { kind: 'enrolled', nodeId: await enrol({ publicKey, hostname, zone }) };
    }
    case 'demonstrate':
      demonstrate(asked.told);
      return undefined;
  }
}

function print(message: LauncherMessage): void {
  if (message.kind === 'failed') process.stderr.write(`${message.message}\n`);
  if (message.kind !== 'ready') return;
  process.stdout.write(`OpsBro is ready at ${message.url}\n`);
  if (message.ownCertificate !== undefined) {
    process.stdout.write(`SHA-256 of the self-signed certificate: ${message.ownCertificate}\n`);
  }
  if (message.setUpLink === undefined) return;
  process.stdout.write(`Create the first account within one hour: ${message.setUpLink}\n`);
}
