import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { Json } from '@/common/base/json';
import { parseJson } from '@/common/base/json';
import type { Explanation } from '@/common/expression/explain';
import { LIMITS } from '@/common/expression/limits';
import type { LocalApi } from './local-api';

const asked = z.strictObject({
  expression: z.string().max(LIMITS.sourceLength),
  pack: z.string().max(64).optional(),
});

/** @throws {AppError} INVALID for a malformed body or expression */
export function evaluateRequest(api: LocalApi, body: string): Promise<Explanation> {
  const form = asked.safeParse(parseJson(body));
  if (form.success) return api.evaluate(form.data.expression, form.data.pack);
  throw new AppError(
    'INVALID',
    `Expected {"expression": "…"} with at most ${LIMITS.sourceLength} characters as the body.`,
  );
}

/** The original's format: a form with a base64 `expr`. The response is the bare value. */
export async function evaluateForm(api: LocalApi, body: string): Promise<Json> {
  const encoded = new URLSearchParams(body).get('expr');
  if (encoded === null || !/^[A-Za-z0-9+/_ -]*={0,2}$/.test(encoded)) {
    throw new AppError('INVALID', 'Expected a form with expr, the expression in base64.');
  }
  // An unescaped + is decoded as a space.
  const text = Buffer.from(encoded.replaceAll(' ', '+'), 'base64').toString('utf8');
  const { outcome } = await api.evaluate(text);
  if (outcome.is === 'value') return outcome.value;
  const reason = outcome.is === 'failed' ? outcome.sentence : 'the value is missing';
  throw new AppError('INVALID', outcome.is === 'missing' ? `missing: ${outcome.reason}` : reason);
}

/** The function list in the original's format. */
export function originalList(api: LocalApi) {
  return api.functions().map(({ name, summary, group, parameters }) => ({
    name,
    doc: summary,
    group,
    prototype: parameters.map((parameter) => [
      parameter.name,
      parameter.isOptional ? parameter.default : '__NO_DEFAULT__',
    ]),
  }));
}
