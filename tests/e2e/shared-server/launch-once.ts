import type { TestProject } from 'vitest/node';
import { SHORT_RUN_ENVIRONMENT } from '../../support/short-run-flags';
import { createAdmin } from '../support/first-admin';
import { launch } from '../support/launched';

declare module 'vitest' {
  interface ProvidedContext {
    readonly sharedServer: {
      readonly launched: { readonly url: string; readonly data: string };
      /** File with the admin's cookies. */
      readonly session: string;
      /** The page of the only node. */
      readonly nodePath: string;
    };
  }
}

/**
 * For `globalSetup`: one server for the files of this folder. They may run in any order, so they
 * must not restart it, add nodes, or change packs or alerting. The admin's sign-in may be older
 * than five minutes, so a test must reauthenticate before a sensitive action.
 */
export default async function setup({ provide }: TestProject): Promise<() => PromiseLike<void>> {
  // Playwright reads stack traces, which Vite cannot map for cached modules in this process.
  Reflect.deleteProperty(Error, 'prepareStackTrace');
  const launched = await launch({ environment: SHORT_RUN_ENVIRONMENT });
  const stop = () => launched[Symbol.asyncDispose]();
  try {
    const { session, nodeId } = await createAdmin(launched);
    const { url, data } = launched;
    provide('sharedServer', { launched: { url, data }, session, nodePath: `/nodes/${nodeId}` });
    return stop;
  } catch (error) {
    await stop();
    throw error;
  }
}
