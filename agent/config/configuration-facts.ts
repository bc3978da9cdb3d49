import type { Json } from '@/common/base/json';
import type { AgentConfig } from './config';

/** What `{{configuration.…}}` names: nothing of it is secret. */
export function configurationFacts(
  config: AgentConfig,
  { name, hostname, groups }: { name: string; hostname: string; groups: readonly string[] },
  zone: string = config.zone,
): Json {
  return {
    name,
    hostname,
    zone,
    groups: [...groups],
    data: config.dataDirectory,
    packs: config.packsDirectory,
    server: config.server,
    log_level: config.logLevel,
  };
}
