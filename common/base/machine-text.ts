import { z } from 'zod';
import { storable } from './text';

/** Hundreds of fields use a few lengths, and each schema takes several kilobytes. */
const machineTexts = new Map<string, z.ZodPipe<z.ZodString, z.ZodTransform<string, string>>>();

/** Schema for host-supplied text, which is sanitised rather than rejected. */
export function machineText(lengthMax: number, lengthMin = 0) {
  const key = `${lengthMin} ${lengthMax}`;
  const schema =
    machineTexts.get(key) ?? z.string().min(lengthMin).max(lengthMax).transform(storable);
  machineTexts.set(key, schema);
  return schema;
}
