import { definitionProblem } from '@/common/base/definition-schema';
import { AppError, messageOf } from '@/common/base/errors';
import { enteredMonitor, type MonitorDefinition } from '@/common/monitoring/monitor';
import { suggestedName, titleOfTarget } from '@/common/monitoring/monitor-label';
import { MONITORS_MAX } from '@/common/monitoring/monitor-path';
import type { ImportedLine } from '@/common/monitoring/monitor-view';
import { secretNamesOf } from '@/common/monitoring/probe-secrets';
import type { DeployedMonitor } from '../deployed-monitors';
import { importLines } from './import-lines';

/**
 * Validates and names the monitors in pasted text. An import never changes an existing monitor.
 * @throws {AppError} INVALID for too many lines
 */
export function planImport(
  text: string,
  existing: readonly Pick<DeployedMonitor, 'name' | 'definition'>[],
): ImportedLine[] {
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
  const names = new Set(existing.map(({ name }) => name));
  const known = new Map(
    existing.flatMap(({ name, definition }) =>
      definition === null ? [] : [[identityOf(definition), { name, definition }] as const],
    ),
  );
  return lines.map(({ line, fields }): ImportedLine => {
    try {
      const written = fields();
      const definition = definitionOf(written);
      const same = known.get(identityOf(definition));
      if (same !== undefined) {
        requireAgreement(Object.keys(written), definition, same);
        return { line, outcome: 'exists', ...same, error: '' };
      }
      if (names.size >= MONITORS_MAX) throw new Error(`the limit is ${MONITORS_MAX} monitors`);
      const name = freeName(suggestedName(definition), names);
      names.add(name);
      known.set(identityOf(definition), { name, definition });
      return { line, outcome: 'add', name, definition, error: '' };
    } catch (error) {
      return { line, outcome: 'error', name: '', definition: null, error: messageOf(error) };
    }
  });
}

function definitionOf(fields: Record<string, unknown>): MonitorDefinition {
  const parsed = enteredMonitor.safeParse({
    title: titleOfTarget(String(fields.target ?? '')),
    ...fields,
  });
  if (!parsed.success)
    throw new Error(definitionProblem(parsed.error, `a monitor of type ${fields.type}`).message);
  if (parsed.data.title === '') throw new Error('expected a name, such as name="Nightly backup"');
  if (secretNamesOf(parsed.data).length > 0)
    throw new Error('an import cannot set secrets; add the authentication afterwards with Edit');
  return parsed.data;
}

function identityOf(definition: MonitorDefinition): string {
  return JSON.stringify(
    ['type', 'title', 'target', 'record'].map((key) => Reflect.get(definition, key)),
  );
}

function requireAgreement(
  keys: readonly string[],
  wanted: MonitorDefinition,
  other: { name: string; definition: MonitorDefinition },
): void {
  const key = keys.find(
    (one) => String(Reflect.get(wanted, one)) !== String(Reflect.get(other.definition, one)),
  );
  if (key !== undefined)
    throw new Error(
      `${key} differs from the monitor ${other.name}; edit that one, or give this one another name`,
    );
}

function freeName(wanted: string, names: ReadonlySet<string>): string {
  let name = wanted;
  for (let suffix = 2; names.has(name); suffix++) name = `${wanted}-${suffix}`;
  return name;
}
