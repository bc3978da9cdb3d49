import { didYouMean } from '@/common/base/nearest';
import type { PackService } from '@/common/base/pack-service';
import type { PackPart } from './pack-part';
import type { PackError, PackFile } from './pack-tree';

interface LaidService {
  readonly service?: PackService;
  /** With the availability check marked. */
  readonly checks: readonly PackFile[];
}

/**
 * The service of the highest manifest that declares one, so that a copy of an older built-in
 * manifest does not remove it.
 * @param parts lowest precedence first
 * @param faults collects errors
 */
export function layService(
  parts: readonly PackPart[],
  checks: readonly PackFile[],
  faults: PackError[],
): LaidService {
  const declaring = parts.filter(({ manifest }) => manifest?.service !== undefined);
  const part = declaring.at(-1);
  const service = part?.manifest?.service;
  if (part === undefined || service === undefined) return { checks };
  const names = checks.map(({ name }) => name);
  // A custom collector of the same name removes the built-in checks.
  if (!names.includes(service.check) && part.level !== 'core') {
    const path = `${part.directory.path}/pack.yaml`;
    const message = `${path}: service.check: the pack ${part.name} has no check ${service.check}; ${didYouMean(service.check, names)}.`;
    faults.push({ pack: part.name, level: part.level, path, message });
  }
  const declared = { ...service, isBuiltIn: declaring[0]?.level === 'core' };
  return {
    service,
    checks: checks.map((file) =>
      file.name === service.check ? { ...file, service: declared } : file,
    ),
  };
}
