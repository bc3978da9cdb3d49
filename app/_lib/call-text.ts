/** The server that a script calls. */
export interface CallTarget {
  readonly origin: string;
  /** Base64 SHA-256 of the certificate's public key, if no public CA signed it. */
  readonly pin: string | null;
}

/** An API call by a page or form, for reuse in scripts. */
export interface ApiCall {
  /** `nodes.list` */
  readonly path: string;
  readonly type: 'query' | 'mutation';
  /** Absent if the procedure has no input. */
  readonly input?: object | undefined;
}

export function curlFlags(pin: string | null): string {
  return pin === null ? '-fsS' : `-fsSk --pinnedpubkey 'sha256//${pin}'`;
}

/**
 * Formats a call for curl. OPSBRO_TOKEN is passed on stdin because arguments are visible to all
 * local users.
 */
export function curlText({ origin, pin }: CallTarget, { path, type, input }: ApiCall): string {
  const flags = curlFlags(pin);
  const call = `printf 'header = "Authorization: Bearer %s"\\n' "$OPSBRO_TOKEN" |\n  curl ${flags} -K - '${origin}/api/trpc/${path}'`;
  const json = JSON.stringify({ json: input });
  if (type === 'mutation') {
    return `${call} \\\n  -H 'Content-Type: application/json' -d ${quoted(json)}`;
  }
  return input === undefined
    ? call
    : `${call} \\\n  -G --data-urlencode ${quoted(`input=${json}`)}`;
}

/** Formats a call for the bundled typed client. */
export function clientText({ origin, pin }: CallTarget, { path, type, input }: ApiCall): string {
  const verb = type === 'query' ? 'query' : 'mutate';
  const given = input === undefined ? '' : JSON.stringify(input, null, 2);
  return [
    `import { createClient } from 'opsbro/client';`,
    '',
    'const opsbro = createClient({',
    `  url: '${origin}',`,
    ...(pin === null ? [] : [`  pin: '${pin}',`]),
    `  token: process.env.OPSBRO_TOKEN ?? '',`,
    '});',
    `console.log(await opsbro.${path}.${verb}(${given}));`,
  ].join('\n');
}

/** Formats a call for the CLI on the server host, which needs no token. */
export function commandText({ path, input }: ApiCall): string {
  const given = input === undefined ? '' : ` ${quoted(JSON.stringify(input))}`;
  return `opsbro server call ${path}${given}`;
}

/** Single-quotes text for a POSIX shell. */
export function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}
