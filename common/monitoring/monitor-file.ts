import { stringify } from 'yaml';
import { definitionProblem } from '@/common/base/definition-schema';
import { AppError } from '@/common/base/errors';
import { parseYamlValue } from '@/common/base/parse-yaml';
import { type MonitorDefinition, monitorDefinition, monitorName } from './monitor';
import { monitorNameOf, monitorPath } from './monitor-path';

/** @throws {AppError} INVALID with the path and the key */
export function parseMonitorFile(path: string, text: string): MonitorDefinition {
  const name = monitorName.safeParse(monitorNameOf(path));
  if (!name.success || path !== monitorPath(name.data)) {
    const expected =
      'expected monitors/targets/NAME.yaml, with lowercase letters, digits and dashes in NAME';
    throw new AppError('INVALID', `${path}: ${expected}.`);
  }
  const parsed = monitorDefinition.safeParse(parseYamlValue(path, text));
  if (parsed.success) return parsed.data;
  throw new AppError(
    'INVALID',
    `${path}: ${definitionProblem(parsed.error, 'a monitor').message}.`,
  );
}

export function monitorText(definition: MonitorDefinition): string {
  const entries = Object.entries(definition).filter(([, value]) => String(value) !== '');
  return stringify(Object.fromEntries(entries), { lineWidth: 0 });
}
