import { z } from 'zod';

/** Also accepts the text that a template renders for a list: `sudo,adm`. */
export function listOrText<List extends z.ZodType>(list: List): z.ZodType<z.output<List>> {
  return z.preprocess(
    (value) => (typeof value === 'string' ? (value.match(/[^\s,]+/g) ?? []) : value),
    list,
  );
}
