import { hostname } from 'node:os';
import type { TestProject } from 'vitest/node';
import { openBrowser } from '../support/browser';
import { signUp } from '../support/dashboard';
import { launch } from '../support/launched';
import { revisit } from '../support/visitor';

declare module 'vitest' {
  interface ProvidedContext {
    readonly sharedServer: {
      readonly launched: { readonly url: string };
      /** File with the admin's cookies. */
      readonly session: string;
      /** The page of the only node. */
      readonly nodePath: string;
    };
  }
}

/**
 * For `globalSetup`: one server for the files of this folder. They may run in any order, so they
 * must not restart it, add nodes, or change packs or alerting.
 */
export default async function setup({ provide }: TestProject): Promise<() => PromiseLike<void>> {
  // Playwright reads stack traces, which Vite cannot map for cached modules in this process.
  Reflect.deleteProperty(Error, 'prepareStackTrace');
  await using browser = await openBrowser();
  const launched = await launch();
  const stop = () => launched[Symbol.asyncDispose]();
  try {
    const { session } = await signUp(browser, launched);
    const { page } = await revisit({ browser, launched, session }, '/nodes');
    const link = page.getByRole('link', { name: hostname() }).first();
    const nodePath = (await link.getAttribute('href')) ?? '';
    provide('sharedServer', { launched: { url: launched.url }, session, nodePath });
    return stop;
  } catch (error) {
    await stop();
    throw error;
  }
}
