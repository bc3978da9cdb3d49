import { AppError } from '@/common/base/errors';
import { parseYamlValue, rejectLocalTags } from '@/common/base/parse-yaml';
import { isRuleFile, parseRuleFile } from '@/common/metrics/rules/rule-file';
import { validateOverrides } from '@/common/monitoring/check-override';
import { monitorMistakes } from '@/common/monitoring/monitor';
import { parseMonitorFile } from '@/common/monitoring/monitor-file';
import { monitorNameOf } from '@/common/monitoring/monitor-path';
import { GLOBAL_SCOPE, type PackFileChange } from '@/common/packs/pack-revision';
import { SECRET_PLACEHOLDER } from '@/common/packs/parameters/pack-secret';
import {
  isOverridesPath,
  overridesFile,
  packOfParameters,
} from '@/common/packs/parameters/parameter-overrides';

/**
 * Rejects a file that nodes would reject, before it is deployed.
 * @param stored the file's deployed text, whose mistakes must not block a change such as a pause
 * @throws {AppError} INVALID with the position
 */
export function validateText({ path, text }: PackFileChange, scope: string, stored?: string): void {
  if (text === null || !/\.ya?ml$/.test(path)) return;
  if (monitorNameOf(path) !== undefined) {
    if (scope !== GLOBAL_SCOPE)
      throw new AppError('INVALID', `${path}: deploy monitors to the global scope.`);
    validateMonitor(path, text, stored);
    return;
  }
  if (isRuleFile(path)) {
    if (scope === GLOBAL_SCOPE) return void parseRuleFile(path, text);
    throw new AppError(
      'INVALID',
      `${path}: rule files apply to the whole fleet; deploy them to the global scope.`,
    );
  }
  const value = parseYamlValue(
    path,
    text,
    packOfParameters(path) === undefined
      ? undefined
      : (document) => rejectLocalTags(document, SECRET_PLACEHOLDER),
  );
  if (/\/parameters\.ya?ml$/.test(path)) validateOverrides(path, value);
  if (isOverridesPath(path)) validateOverridesFile(path, value, scope);
}

function validateMonitor(path: string, text: string, stored: string | undefined): void {
  const mistakesIn = (source: string): string[] =>
    monitorMistakes(parseMonitorFile(path, source)).map(({ key, message }) => `${key}: ${message}`);
  const isStored = (mistake: string): boolean => {
    try {
      return stored !== undefined && mistakesIn(stored).includes(mistake);
    } catch {
      return false;
    }
  };
  const added = mistakesIn(text).find((one) => !isStored(one));
  if (added !== undefined) throw new AppError('INVALID', `${path}: ${added}.`);
}

function validateOverridesFile(path: string, value: unknown, scope: string): void {
  if (scope !== GLOBAL_SCOPE)
    throw new AppError(
      'INVALID',
      `${path}: deploy values for groups and nodes to the global scope.`,
    );
  const [issue] = overridesFile.safeParse(value).error?.issues ?? [];
  if (issue === undefined) return;
  const problem =
    issue.path.length === 0
      ? 'expected only the keys groups and nodes'
      : `${issue.path.join('.')}: ${issue.message}`;
  throw new AppError('INVALID', `${path}: ${problem}.`);
}
