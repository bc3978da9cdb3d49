import type { User } from '@/common/admin/user';

/** The acting user and source, derived from the session or token, never from input. */
export interface Actor {
  readonly user: User;
  readonly source: ActorSource;
  /** The client's address; empty for the console. */
  readonly address: string;
}

export type ActorSource =
  | {
      readonly kind: 'browser';
      readonly sessionId: string;
      /** The wall-clock time of the last password or code confirmation. */
      readonly provenMs: number;
    }
  | {
      readonly kind: 'token';
      readonly tokenId: string;
      readonly name: string;
      /** `nodes:read`, `nodes:write`, `*:read` …; see `ApiToken.scopes`. */
      readonly scopes: readonly string[];
      /** The only packs that it may change. Default: all. */
      readonly packs?: readonly string[];
      /** A second user must approve each of its deployments. */
      readonly needsApproval?: boolean;
    }
  /** The local console socket, accessible only to the server's OS user. */
  | { readonly kind: 'console' };

/** A source's name in the audit log and timeline. */
export function sourceName(source: ActorSource): string {
  return source.kind === 'token' ? `token:${source.name}` : source.kind;
}
