import { ConfigFile } from '@/agent/config/config-file';
import { configFilePath } from '@/agent/config/load-config';
import { agentFlags } from './agent-flags';
import type { CommandTools, CommonOptions } from './define-command';

/** Opens the local agent's configuration file, whether or not the agent is running. */
export function openConfig(given: CommandTools & { readonly options: CommonOptions }): ConfigFile {
  const { environment, currentDirectory, packsDirectory } = given;
  const flags = agentFlags(given);
  return new ConfigFile(configFilePath({ environment, flags, currentDirectory, packsDirectory }));
}
