import type { ModuleStatus } from '@/common/fleet/module-status';

/** An optional part of the agent. Its code is loaded only when it is configured. */
export interface AgentModule {
  status(): Omit<ModuleStatus, 'name'>;
  /** Stops at once. A promise resolves when its last write has ended. */
  stop(): Promise<void> | void;
}
