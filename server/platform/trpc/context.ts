import type { Services } from '@/server/api/services';
import type { Actor } from '../actor';

/** The procedure context. The caller's identity comes from the session, never from the input. */
export interface Context {
  readonly actor: Actor | undefined;
  /** The client's address; empty for the console. */
  readonly address: string;
  readonly services: Services;
  /** The count on the caller's socket; `undefined` if each has its own connection. */
  readonly subscriptions?: { open: number };
}
