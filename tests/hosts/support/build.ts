import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { lacksSwitch } from '../../lab/support/switch';
import { canRunHosts, tellWhySkipped } from './can-run-hosts';

declare module 'vitest' {
  interface ProvidedContext {
    /** The agent build that the server distributes, with bundled Node.js. */
    readonly agentDirectory: string;
  }
}

/** For `globalSetup`: builds the agent once. */
export default function setup({ provide }: TestProject): (() => void) | undefined {
  tellWhySkipped();
  if (!canRunHosts && lacksSwitch() !== undefined) return undefined;
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-hosts-build-'));
  const agentDirectory = join(directory, 'agent');
  const runtime = canRunHosts ? ['--node', process.execPath] : [];
  execFileSync(process.execPath, ['scripts/build-agent.mjs', agentDirectory, ...runtime]);
  provide('agentDirectory', agentDirectory);
  return () => rmSync(directory, { recursive: true, force: true });
}
