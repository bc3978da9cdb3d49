import { HELPER } from '@/agent/platform/windows/helper';
import { AppError } from '@/common/base/errors';
import { COMPLIANT, type Finding } from '../definitions/define-rule-type';
import type { MachineView } from './machine-view';
import type { RegistryValue } from './windows-machine';

const COMMAND_MS = 30_000;

export interface RegistryLocation {
  /** Below HKEY_LOCAL_MACHINE. */
  readonly key: string;
  readonly name: string;
}

/** @param wanted `undefined` if the value must not exist */
export async function registryFinding(
  { key, name }: RegistryLocation,
  wanted: RegistryValue | undefined,
  { windows }: MachineView,
): Promise<Finding> {
  if (windows === undefined) {
    throw new AppError(
      'INVALID',
      'registry rules need Windows; limit them with if: "is_in_group(\'windows\')"',
    );
  }
  const found = await windows.registryValue(key, name);
  if (found?.type === wanted?.type && found?.data === wanted?.data) return COMPLIANT;
  const command = (value: RegistryValue | undefined): string[] =>
    value === undefined
      ? [HELPER, 'registry-delete', key, name]
      : [HELPER, 'registry-set', key, name, value.type, value.data];
  const what = `HKLM\\${key}\\${name}`;
  const probe = { is: 'registry', key, name } as const;
  const back = found?.type === 'other' ? {} : { back: command(found), probe };
  return {
    differences: [{ what, expected: registryValueText(wanted), found: registryValueText(found) }],
    changes: [
      {
        is: 'command',
        object: `registry ${what.toLowerCase()}`,
        words: command(wanted),
        timeoutMs: COMMAND_MS,
        ...back,
      },
    ],
  };
}

export function registryValueText(value: RegistryValue | undefined): string {
  if (value === undefined) return 'no value';
  if (value.type === 'other') return `a value of registry type ${value.data}`;
  return value.type === 'dword' ? `dword ${value.data}` : `string ${JSON.stringify(value.data)}`;
}
