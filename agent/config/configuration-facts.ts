import type { Json } from '@/common/base/json';
import type { AgentConfig } from './config';

/** The values of `{{configuration.…}}`. They contain no secrets. */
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
