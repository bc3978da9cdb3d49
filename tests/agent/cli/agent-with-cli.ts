import type { ChildProcess } from 'node:child_process';
import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { until } from '../../scripts/launched';
import { BuiltAgent, type Ended } from './built-agent';
import { runHere } from './run-here';

/** Commands that run an agent or another program, or load the code of collectors. */
const NEEDS_PROCESS = /^(?:agent start|agent stop|collectors run|lock)\b/;

/**
 * The built agent, whose commands run in the test's process to save half a CPU second each. They
 * see the test packs as the built-in ones.
 */
export class AgentWithCli extends BuiltAgent {
  override run(words: readonly string[], variables: Record<string, string> = {}): Promise<Ended> {
    if (NEEDS_PROCESS.test(words.join(' '))) return this.runProcess(words, variables);
    // The program reads its variables before its first `await`.
    const original = process.env;
    process.env = { ...original, ...variables };
    try {
      return runHere(words, this.packs, this.directory);
    } finally {
      process.env = original;
    }
  }

  /** Runs a command with the built program. */
  runProcess(words: readonly string[], variables: Record<string, string> = {}): Promise<Ended> {
    return super.run(words, variables);
  }

  override async startAt(data: string, ...words: string[]): Promise<ChildProcess> {
    const child = await super.startAt(data, ...words);
    await this.gossipSettled(data);
    return child;
  }

  /** Gossip starts in the background, and restarts after a change of zone or key. */
  gossipSettled(data: string): Promise<void> {
    const client = createLocalClient(socketPath(data));
    return until(
      'gossip has started or failed',
      async () => !/not started yet|is restarting/.test((await client.cluster()).reason),
    );
  }
}
