import { isUtf8 } from 'node:buffer';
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
  const text = decodeExpression(new URLSearchParams(body).get('expr') ?? '');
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

/** Plain text such as `1+1` can be valid base64, but it decodes to binary data. */
function decodeExpression(encoded: string): string {
  // An unescaped + is decoded as a space.
  const bytes = Buffer.from(encoded.replaceAll(' ', '+'), 'base64');
  if (/^[\w+/\s-]{2,}={0,2}$/.test(encoded) && isUtf8(bytes)) return bytes.toString();
  throw new AppError(
    'INVALID',
    'Expected a form with expr, the expression in base64: expr=MSsx for 1+1. For plain text, POST {"expression": "1+1"} to /v1/evaluator.',
  );
}
