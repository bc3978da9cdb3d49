import { AppError, messageOf } from '@/common/base/errors';
import { type MonitorDefinition, monitorWarnings } from '@/common/monitoring/monitor';
import { titleOfTarget } from '@/common/monitoring/monitor-label';
import { MONITORS_MAX } from '@/common/monitoring/monitor-path';
import type { ImportedLine } from '@/common/monitoring/monitor-view';
import { secretNamesOf } from '@/common/monitoring/probe-secrets';
import { importLines } from './import-lines';
import { differingKey, enteredDefinition, ImportNames, type NamedDefinition } from './import-names';

/**
 * Validates and names the monitors in pasted text. An import never changes an existing monitor.
 * @throws {AppError} INVALID for too many lines
 */
export function planImport(text: string, existing: readonly NamedDefinition[]): ImportedLine[] {
  if (/[\0\uFFFD]/.test(text))
    throw new AppError(
      'INVALID',
      'The text has unreadable characters. Save the file as UTF-8, or paste its content.',
    );
  const lines = importLines(text);
  if (lines.length > MONITORS_MAX)
    throw new AppError(
      'INVALID',
      `Found ${lines.length} lines; the limit is ${MONITORS_MAX} monitors.`,
    );
  const names = new ImportNames(existing);
  return lines.map(({ line, fields }): ImportedLine => {
    try {
      const written = fields();
      const definition = definitionOf(written);
      const same = names.find(definition);
      if (same !== undefined) {
        requireAgreement(Object.keys(written), definition, same);
        return { line, outcome: 'exists', ...same, error: '' };
      }
      if (names.size >= MONITORS_MAX) throw new Error(`the limit is ${MONITORS_MAX} monitors`);
      const notes = monitorWarnings(definition);
      return {
        line,
        outcome: 'add',
        name: names.add(definition),
        definition,
        error: '',
        ...(notes.length > 0 && { notes }),
      };
    } catch (error) {
      return { line, outcome: 'error', name: '', definition: null, error: messageOf(error) };
    }
  });
}

function definitionOf(fields: Record<string, unknown>): MonitorDefinition {
  const title = titleOfTarget(String(fields.target ?? ''));
  const definition = enteredDefinition({ title, ...fields });
  if (definition.title === '') throw new Error('expected a name, such as name="Nightly backup"');
  if (secretNamesOf(definition).length > 0)
    throw new Error('an import cannot set secrets; add the authentication afterwards with Edit');
  return definition;
}

function requireAgreement(
  keys: readonly string[],
  wanted: MonitorDefinition,
  other: { name: string; definition: MonitorDefinition },
): void {
  const key = differingKey(keys, wanted, other.definition);
  if (key !== undefined)
    throw new Error(
      `${key} differs from the monitor ${other.name}; edit that one, or give this one another name`,
    );
}
