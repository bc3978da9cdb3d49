import { z } from 'zod';
import { valueClaims } from '../definitions/claims';
import { defineRuleType } from '../definitions/define-rule-type';
import { yesOrNo } from '../definitions/parameter-schemas';
import { registryFinding } from '../inspection/registry-finding';

const HIVE = /^(?:HKLM|HKEY_LOCAL_MACHINE):?\\(?=[^\\])/i;
const DWORD_MAX = 0xffff_ffff;

const text = z
  .string()
  .max(4_000)
  .regex(/^[^\0]*$/, 'expected text without NUL');

export const registry = defineRuleType({
  name: 'registry',
  summary: 'Manages a Windows registry value below HKEY_LOCAL_MACHINE.',
  proof:
    'The registry has the value with this type and data, or lacks it with present: false. This does not prove that Windows or a program has applied it.',
  supportsWindows: true,
  parameters: z
    .strictObject({
      key: text
        .regex(HIVE, 'expected a key such as HKLM\\SOFTWARE\\Example')
        .describe('Key, starting with HKLM or HKEY_LOCAL_MACHINE.'),
      value_name: text.describe("Value name. Empty for the key's default value."),
      string: text.optional().describe('Data of a REG_SZ value.'),
      dword: z
        .union(
          [
            z.number(),
            z
              .string()
              .regex(/^(?:\d+|0x[\da-f]+)$/i)
              .transform(Number),
          ],
          'expected an integer',
        )
        .pipe(z.number().int().min(0).max(DWORD_MAX))
        .optional()
        .describe('Data of a REG_DWORD value.'),
      present: yesOrNo.default(true).describe('Whether the value should exist.'),
    })
    .refine(
      ({ string, dword, present }) =>
        [string, dword].filter((data) => data !== undefined).length === Number(present),
      'expected exactly one of string, dword and present: false',
    ),
  manages: ({ key, value_name: name, string, dword }) =>
    valueClaims(`registry value ${key.replace(HIVE, '')}\\${name}`.toLowerCase(), {
      data: JSON.stringify([string, dword]),
    }),
  inspect({ key, value_name: name, string, dword, present }, machine) {
    const wanted =
      string === undefined
        ? ({ type: 'dword', data: String(dword) } as const)
        : ({ type: 'string', data: string } as const);
    return registryFinding(
      { key: key.replace(HIVE, ''), name },
      present ? wanted : undefined,
      machine,
    );
  },
});
