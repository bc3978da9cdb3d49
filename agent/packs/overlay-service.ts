import { didYouMean } from '@/common/base/nearest';
import { type PackService, portParameter } from '@/common/base/pack-service';
import type { PackPart } from './pack-part';
import type { PackError, PackFile, PackParameter } from './pack-tree';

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
  { checks, parameters }: { checks: readonly PackFile[]; parameters: readonly PackParameter[] },
  faults: PackError[],
): LaidService {
  const declaring = parts.filter(({ manifest }) => manifest?.service !== undefined);
  const part = declaring.at(-1);
  const service = part?.manifest?.service;
  if (part === undefined || service === undefined) return { checks };
  const names = checks.map(({ name }) => name);
  const refuse = (text: string): void => {
    const path = `${part.directory.path}/pack.yaml`;
    faults.push({ pack: part.name, level: part.level, path, message: `${path}: ${text}.` });
  };
  // A custom collector of the same name removes the built-in checks.
  if (!names.includes(service.check) && part.level !== 'core') {
    const hint = didYouMean(service.check, names);
    refuse(`service.check: the pack ${part.name} has no check ${service.check}; ${hint}`);
  }
  const numbers = parameters.filter(({ value }) => Number.isInteger(value)).map(({ name }) => name);
  for (const [key, name] of portParameters(service)) {
    if (numbers.includes(name)) continue;
    const hint = didYouMean(name, numbers);
    refuse(`service.${key}: the pack ${part.name} has no integer parameter ${name}; ${hint}`);
  }
  const declared = { ...service, isBuiltIn: declaring[0]?.level === 'core' };
  return {
    service,
    checks: checks.map((file) =>
      file.name === service.check ? { ...file, service: declared } : file,
    ),
  };
}

/** The parameters that a service's ports name, each with its key. */
function portParameters({ port, probe }: PackService): (readonly [key: string, name: string])[] {
  const probed = typeof probe === 'object' ? Object.values(probe).flat() : [];
  return Object.entries({ port, probe: probed }).flatMap(([key, ports]) =>
    ports.flatMap((one) => portParameter(one) ?? []).map((name) => [key, name] as const),
  );
}
