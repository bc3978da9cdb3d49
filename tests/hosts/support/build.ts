import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { buildAgent, root } from '@/scripts/lib/set-up.mjs';
import { tellWhySkipped } from './can-run-hosts';

declare module 'vitest' {
  interface ProvidedContext {
    /** The agent build that the server distributes, with bundled Node.js. Tests only read it. */
    readonly agentDirectory: string;
  }
}

/** For `globalSetup`: builds the agent if it is outdated. */
export default async function setup({ provide }: TestProject): Promise<void> {
  tellWhySkipped();
  await buildAgent();
  provide('agentDirectory', join(root, 'dist/agent'));
}
