import type { User } from '@/common/admin/user';

/** The acting user and source, derived from the session or token, never from input. */
export interface Actor {
  readonly user: User;
  readonly door: ActorSource;
  /** Where it came from; empty for the console. */
  readonly address: string;
}

export type ActorSource =
  | {
      readonly kind: 'browser';
      readonly sessionId: string;
      /** When its person last gave the password or a code, wall clock. */
      readonly provenMs: number;
    }
  | {
      readonly kind: 'token';
      readonly tokenId: string;
      readonly name: string;
      /** `nodes:read`, `nodes:write`, `*:read` …; see `ApiToken.scopes`. */
      readonly scopes: readonly string[];
    }
  /** The local socket of the server's own machine, which only its own user can open. */
  | { readonly kind: 'console' };

/** A source's name in the audit log and timeline. */
export function sourceName(source: ActorSource): string {
  return source.kind === 'token' ? `token:${source.name}` : source.kind;
}
