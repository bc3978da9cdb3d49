import { isUrl } from '@/common/base/parse-url';
import { writtenRules } from './secret-commands';

/** The keys of a `get-url` rule that may contain a secret. */
export const SECRET_DOWNLOAD_KEYS: readonly string[] = ['headers', 'username', 'password'];

/**
 * The target to which a secret is bound, such as `downloads from https://example.org`.
 * @returns `undefined` unless the URL has a fixed origin
 */
export function downloadTarget(url: string): string | undefined {
  const start = /^https?:\/\/[^/?#\\]+/.exec(url)?.[0] ?? '';
  return isUrl(start) && !start.includes('{{')
    ? `downloads from ${new URL(start).origin}`
    : undefined;
}

/** @param parameters of a `get-url` rule, before their references are filled */
export function sendsSecret(
  parameters: Readonly<Record<string, unknown>>,
  secret: string,
): boolean {
  const text = JSON.stringify(SECRET_DOWNLOAD_KEYS.map((key) => parameters[key]));
  return text.match(/(?<=parameters\.)[\w-]+/g)?.includes(secret) === true;
}

/**
 * The targets of the `get-url` rules that send a secret.
 * @param texts the pack's files by their path within it
 * @param valueFor the value of a pack's parameter; `undefined` for a secret
 */
export function secretDownloadsOf(
  secret: string,
  texts: ReadonlyMap<string, string>,
  valueFor: (name: string) => unknown,
): string[] {
  const reference = /\{\{\s*parameters\.([\w-]+)\s*\}\}/g;
  const targets = writtenRules('get-url', texts)
    .filter(({ parameters }) => sendsSecret(parameters, secret))
    .map(({ parameters }) =>
      String(parameters.url).replace(reference, (all, name) => String(valueFor(name) ?? all)),
    )
    .flatMap((url) => downloadTarget(url) ?? []);
  return [...new Set(targets)].sort();
}
