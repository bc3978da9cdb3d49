import type { Clock } from '@/common/base/clock';

/** The procedure fields that tests read. */
export interface Procedure {
  readonly _def: {
    readonly type: 'query' | 'mutation' | 'subscription';
    readonly meta?: unknown;
    readonly inputs: readonly { safeParse(value: unknown): Parsed }[];
  };
}
interface Parsed {
  readonly error?: {
    readonly issues: readonly { readonly code: string; readonly keys?: string[] }[];
  };
}

/** Procedures by path. */
export const proceduresOf = (router: { readonly _def: { readonly procedures: object } }) =>
  Object.entries<Procedure>({ ...router._def.procedures });
const REACHED = 'the services were reached';

/** A stub whose first use signals that the caller was authorised, without side effects. */
export function tripwire<Target extends object>(clock?: Clock): Target {
  return new Proxy({} as Target, {
    get(_, name) {
      if (name === 'clock' && clock !== undefined) return clock;
      throw new Error(REACHED);
    },
  });
}

/** Whether a call passes authorisation. The procedure has no effect. */
export async function outcomeOf(call: () => Promise<unknown>): Promise<string> {
  try {
    await call();
    return 'let in';
  } catch (error) {
    const { code, message } = error as { code?: string; message: string };
    return code === 'BAD_REQUEST' || message === REACHED ? 'let in' : (code ?? message);
  }
}
