import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';

export const LABEL_LENGTH_MAX = 120;
export const COMPONENTS_MAX = 50;

export const componentReference = z.strictObject({
  kind: z.enum(['monitor', 'role']),
  id: machineText(200, 1),
});

export type ComponentReference = z.output<typeof componentReference>;

export const statusComponent = componentReference.extend({
  /** The only text about it that visitors see. */
  label: machineText(LABEL_LENGTH_MAX, 1),
});

export type StatusComponent = z.output<typeof statusComponent>;

export function componentKey({ kind, id }: ComponentReference): string {
  return `${kind} ${id}`;
}

export const statusPageSettings = z.strictObject({
  isEnabled: z.boolean().default(false),
  title: machineText(120, 1).default('Service status'),
  components: z.array(statusComponent).max(COMPONENTS_MAX).default([]),
});

export type StatusPageSettings = z.output<typeof statusPageSettings>;
