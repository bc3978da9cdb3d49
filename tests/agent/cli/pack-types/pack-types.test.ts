import { expect, test } from 'vitest';
import { z } from 'zod';
import { typeOfShape } from '@/agent/cli/pack-types/pack-types';
import { typeOfSchema } from '@/agent/cli/pack-types/schema-type';
import { commented } from '@/agent/cli/pack-types/type-text';
import { each, fact, gauge, group, open, optional } from '@/agent/collectors/shape';

const flat = (text: string) => text.replace(/\s+/g, ' ');

test('a shape generates the type that expressions see', () => {
  const used = gauge('percent', 'In use.');
  const shape = group({
    Used: used,
    '%idle': optional(used),
    disks: each('mount', group({ device: fact('Which.') })),
    kernel: open({ one: used }, used),
  });
  expect(flat(typeOfShape(shape))).toBe(
    '{ /** In use. In percent. */ readonly used: number; /** In use. In percent. */ readonly "%idle"?: number; ' +
      'readonly disks: { readonly [mount: string]: { /** Which. */ readonly device: Fact; } }; ' +
      'readonly kernel: { /** In use. In percent. */ readonly one: number; } & { readonly [key: string]: number | undefined }; }',
  );
});

test('a schema generates its input type', () => {
  const form = z.strictObject({
    file: z.string().describe('Which.'),
    modes: z.array(z.enum(['a', 'b'])).default([]),
    most: z.union([z.number(), z.null()]).optional(),
  });
  expect(flat(typeOfSchema(form))).toBe(
    '{ /** Which. */ readonly file: string; readonly modes?: readonly ("a" | "b")[]; readonly most?: number | null; }',
  );
});

test('help text cannot terminate its comment', () => {
  expect(commented('a */ evil() /* b')).toBe('/** a * / evil() /* b */');
});
