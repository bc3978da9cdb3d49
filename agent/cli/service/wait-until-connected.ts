import type { AgentInfo } from '@/agent/api/agent-info';
import type { LocalClient } from '@/agent/api/local/local-client';
import { isStatusFinal } from '@/agent/uplink/uplink-status';
import { AppError } from '@/common/base/errors';

export interface ConnectionWait {
  readonly client: Pick<LocalClient, 'info'>;
  readonly timeoutMs: number;
  sleep(durationMs: number): Promise<void>;
}

const ASK_EVERY_MS = 100;

/**
 * Waits until the newly started agent gets a response from its server.
 * @returns the agent's status: connected or awaiting approval
 * @throws {AppError} UNREACHABLE with the last agent or network error
 */
export function waitUntilConnected(wait: ConnectionWait): Promise<AgentInfo> {
  return waitFor(wait, ({ uplink }) => isStatusFinal(uplink));
}

/** Waits until the agent responds, even if its server does not. @throws {AppError} UNREACHABLE */
export function waitUntilStarted(wait: ConnectionWait): Promise<AgentInfo> {
  return waitFor(wait, () => true);
}

async function waitFor(
  wait: ConnectionWait,
  isReady: (info: AgentInfo) => boolean,
): Promise<AgentInfo> {
  let info: AgentInfo | undefined;
  for (let waitedMs = 0; waitedMs <= wait.timeoutMs; waitedMs += ASK_EVERY_MS) {
    info = (await tryInfo(wait.client)) ?? info;
    if (info !== undefined && isReady(info)) return info;
    await wait.sleep(ASK_EVERY_MS);
  }
  throw new AppError('UNREACHABLE', sentence(info, wait.timeoutMs));
}

function sentence(info: AgentInfo | undefined, timeoutMs: number): string {
  const seconds = timeoutMs / 1_000;
  if (info === undefined) {
    return `The agent did not start within ${seconds} s; run "opsbro agent start" in the foreground to see the error.`;
  }
  const { serverUrl, reason } = info.uplink;
  const why = reason === '' ? 'no response' : reason;
  return `The agent is running but did not reach ${serverUrl} within ${seconds} s: ${why}.`;
}

/** @returns `undefined` if the agent does not respond */
export async function tryInfo(client: Pick<LocalClient, 'info'>): Promise<AgentInfo | undefined> {
  try {
    return await client.info();
  } catch (error) {
    if (AppError.is(error)) return undefined;
    throw error;
  }
}
