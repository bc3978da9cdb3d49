import type { Pack, PackError, PackParameter, PackTree } from '@/agent/packs/pack-tree';
import { PACK_FILE_KINDS } from '@/common/base/pack';
import type { PackDescriptor, ReportedPackErrors } from '@/common/base/pack-descriptor';
import { redactValue } from '@/common/base/redact';

/** The limits of the schemas in `common/base/pack-descriptor.ts`. */
const LIMITS = {
  directories: 16,
  parameters: 200,
  files: 500,
  notLoaded: 200,
  faults: 200,
  /** Fewer, to leave room for the errors in the same document. */
  warnings: 25,
  hides: 8,
};

/** An active pack without its secrets, for reporting. */
export function packDescriptorOf(pack: Pack): PackDescriptor {
  const { name, manifest, level, directories, parameters, notLoaded } = pack;
  return {
    name,
    version: cut(manifest.version, 32),
    summary: cut(manifest.summary, 512),
    level,
    directories: directories.slice(0, LIMITS.directories).map(({ level, path }) => {
      return { level, path: cut(path, 4_096) };
    }),
    parameters: parameters.slice(0, LIMITS.parameters).map(reportedParameter),
    files: filesOf(pack).slice(0, LIMITS.files),
    notLoaded: notLoaded.slice(0, LIMITS.notLoaded).map((path) => cut(path, 4_096)),
  };
}

export function packErrorsOf({ faults, warnings }: PackTree): ReportedPackErrors {
  return {
    faults: faults.slice(0, LIMITS.faults).map(reportedError),
    ...(warnings.length > 0 && { warnings: warnings.slice(0, LIMITS.warnings).map(reportedError) }),
  };
}

function reportedError({ pack, level, path, message }: PackError): PackError {
  return { pack: cut(pack, 64), level, path: cut(path, 4_096), message: cut(message, 2_048) };
}

function reportedParameter({
  name,
  definition,
  value,
  spellings,
  level,
  place,
  hides,
}: PackParameter) {
  const isSecret = definition.secret === true;
  const reported = (one: unknown, lengthMax = 4_096) =>
    isSecret ? '' : cut(yamlText(redactValue(one)), lengthMax);
  return {
    name,
    type: definition.type,
    help: cut(definition.help, 1_024),
    unit: definition.unit ?? '',
    isSecret,
    value: reported(spellings ?? value),
    default: reported(definition.default),
    level,
    place: cut(place, 4_096),
    hides: hides.slice(0, LIMITS.hides).map((weaker) => ({
      level: weaker.level,
      place: cut(weaker.place, 4_096),
      value: reported(weaker.value, 256),
    })),
  };
}

/** Strings are unchanged; other values become JSON, which is valid YAML. */
function yamlText(value: unknown): string {
  return typeof value === 'string' && value !== '' ? value : JSON.stringify(value);
}

function filesOf(pack: Pack): PackDescriptor['files'] {
  const defined = PACK_FILE_KINDS.flatMap((kind) => pack.files[kind]);
  return [
    ...defined.map(({ kind, name, level, path, enabled }) => ({
      kind,
      name,
      level,
      path,
      enabled,
    })),
    ...pack.collectors.map(({ name, level, path }) => {
      return { kind: 'collectors' as const, name, level, path, enabled: true };
    }),
  ].map((file) => ({ ...file, name: cut(file.name, 200), path: cut(file.path, 4_096) }));
}

/** Marks the text if it is truncated. */
function cut(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}
