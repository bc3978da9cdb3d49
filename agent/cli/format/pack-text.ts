import type { Pack, PackParameter } from '@/agent/packs/pack-tree';

/** A pack for display and JSON output, without functions or secrets. */
export function packView({ collectors, files, parameters, ...pack }: Pack) {
  const filesOf = (kind: keyof Pack['files']) =>
    files[kind].map(({ at: _, ...file }) => ({ ...file, place: file.path }));
  return {
    ...pack,
    parameters: parameters.map(parameterView),
    collectors: collectors.map(({ name, path, level, hides }) => ({ name, path, level, hides })),
    detectors: filesOf('detectors'),
    checks: filesOf('checks'),
    roles: filesOf('roles'),
    dashboards: filesOf('dashboards'),
    compliance: filesOf('compliance'),
    generators: filesOf('generators'),
    devices: filesOf('devices'),
  };
}

/** A parameter with its override chain. Secrets show their source but not their value. */
export function parameterView({ name, definition, value, level, place, hides }: PackParameter) {
  if (definition.secret !== true) return { name, ...definition, value, level, place, hides };
  const hidden = hides.map((each) => ({ ...each, value: null }));
  return { name, ...definition, default: null, value: null, level, place, hides: hidden };
}

/** Formats a value as single-line YAML. */
export function valueText({
  definition,
  value,
}: Pick<PackParameter, 'definition' | 'value'>): string {
  if (definition.secret === true) return value === '' ? '(secret, empty)' : '(secret)';
  return typeof value === 'string' && value !== '' ? value : JSON.stringify(value);
}
