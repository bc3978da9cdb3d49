import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { SYSTEM_DATA_DIRECTORY } from '@/agent/config/load-config';
import { isSourceCheckout } from '@/common/node/install-layout.mjs';
import { defaultAgentDirectories } from './default-agents';
import type { CommandTools, CommonOptions } from './define-command';

/**
 * Converts command options to configuration flags for an existing agent. The given directory may be
 * that of `npm start`, with the agent's directory inside it.
 */
export function agentFlags<Options extends CommonOptions>({
  environment,
  currentDirectory,
  options,
}: Pick<CommandTools, 'environment' | 'currentDirectory'> & {
  readonly options: Options;
}): Options {
  const named = options.data ?? environment.opsbro.DATA;
  if (named !== undefined) return { ...options, data: agentDirectory(named) };
  const hasConfig = (options.config ?? environment.opsbro.CONFIG) !== undefined;
  if (hasConfig || isSourceCheckout(currentDirectory)) return options;
  const [data] = defaultAgentDirectories();
  return data === SYSTEM_DATA_DIRECTORY ? options : { ...options, data };
}

function agentDirectory(named: string): string {
  const below = join(named, 'agent');
  return existsSync(join(below, 'identity')) ? below : named;
}
