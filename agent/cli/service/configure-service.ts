import { mkdirSync } from 'node:fs';
import {
  type Allowlist,
  AUDIT_ONLY,
  allowlistPaths,
  OWNER_DIRECTORY,
  readAllowlist,
} from '@/agent/compliance/safeguards/allowlist';
import type { AgentConfig } from '@/agent/config/config';
import { AppError } from '@/common/base/errors';
import type { Output } from '../output';
import { type Confinement, confinementOf } from './confinement';
import { installService } from './install-service';
import { programStart } from './program-start';
import { type ServicePaths, serviceDefinition } from './service-definition';
import type { ServiceManager } from './service-manager';

type ServiceConfig = AgentConfig & Pick<ServicePaths, 'configFile'>;

/** The service with the strictest sandbox that the host's permissions fit. */
export function planService(
  { dataDirectory, configFile, exec, nagios }: ServiceConfig,
  out: Output,
) {
  const ofRules = confinementOf(effectiveAllowlist(out));
  const [unconfinedBy = ''] = [
    ...(exec.allow.length > 0 ? ['exec.allow'] : []),
    ...(nagios.enabled ? ['nagios.enabled'] : []),
  ];
  const confinement: Confinement = unconfinedBy === '' ? ofRules : { is: 'free' };
  const definition = serviceDefinition(programStart(), { dataDirectory, configFile, confinement });
  return { definition, ofRules, unconfinedBy };
}

/** Writes the service and restarts it. */
export async function configureService(
  manager: ServiceManager,
  config: ServiceConfig,
  out: Output,
): Promise<void> {
  // The service does not start without this directory.
  mkdirSync(config.dataDirectory, { recursive: true, mode: 0o700 });
  const { definition, ofRules, unconfinedBy } = planService(config, out);
  await installService(manager, definition);
  out.line(`The agent is starting as a service under ${manager.name} (${manager.file}).`);
  out.line(whatRulesMay(ofRules));
  if (unconfinedBy !== '') out.line(`The service has no sandbox because ${unconfinedBy} is set.`);
}

/** An invalid allowlist allows nothing, but does not prevent installation. */
export function effectiveAllowlist(out: Pick<Output, 'line'>): Allowlist {
  try {
    return readAllowlist(OWNER_DIRECTORY);
  } catch (error) {
    if (!AppError.is(error)) throw error;
    out.line(error.message);
    return AUDIT_ONLY;
  }
}

function whatRulesMay(confinement: Confinement): string {
  const [path] = allowlistPaths(OWNER_DIRECTORY);
  switch (confinement.is) {
    case 'looks':
      return `Rules are audit-only because ${path} allows no changes.`;
    case 'writes':
      return `Rules may change files under ${confinement.folders.join(', ')}, as allowed by ${path}.`;
    case 'free':
      return `Rules may make the changes allowed by ${path}.`;
  }
}
