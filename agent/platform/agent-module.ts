import type { ModuleStatus } from '@/common/fleet/module-status';

/** An optional part of the agent. Its code is loaded only when it is configured. */
export interface AgentModule {
  status(): Omit<ModuleStatus, 'name'>;
  stop(): void;
}
