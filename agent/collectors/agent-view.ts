import type { FileGuard } from '@/agent/platform/private-files';
import type { AccountInventory } from '@/common/fleet/host-account';
import type { Watch } from '@/common/monitoring/watch';
import type { CollectorParameters } from './define-collector';

/** The agent's configuration beyond a collector's own pack. */
export interface AgentView {
  /** The watches that apply to this node, by check ID. */
  watches(): ReadonlyMap<string, Watch>;
  /** `undefined` if the pack is not loaded. */
  parametersOf(pack: string): CollectorParameters | undefined;
  /** The URL of the agent's server; null without one. */
  serverUrl(): string | null;
  /** Whether the host's owner allows reading this file or journal unit. */
  isLogAllowed(source: string): boolean;
  /** Refuses files with secrets or private data, even if they are allowed as logs. */
  readonly fileGuard?: FileGuard | undefined;
  /** Keeps lines as evidence. They must not be in collector data, which every viewer can read. */
  keepMatchedLines(check: string, lines: readonly string[]): void;
  /** Sends the accounts to the server. Only admins may see them, so they are not collector data. */
  reportAccounts(inventory: AccountInventory): void;
}

/** For collectors that run outside an agent. */
export const NO_AGENT: AgentView = {
  watches: () => new Map(),
  parametersOf: () => undefined,
  serverUrl: () => null,
  isLogAllowed: () => false,
  keepMatchedLines: () => undefined,
  reportAccounts: () => undefined,
};
