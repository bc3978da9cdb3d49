const URL_LOGIN = /(:\/\/|^(?=[\w.-]+:[^/]))(?:[^\s/@:"]*:(?!\d+\/)[^\s"]*|[^\s/@"]+)@/g;
const CREDENTIAL =
  /((?:password|passwd|bearer|token|secret|api[_-]?key)(?:=|\\?"\s*:\s*))(?!"?\$\{)(?:"(?:\\.|[^"\\])*"|'[^']*'|[^\s&]+)/gi;
const USER_PASSWORD = /(user=[^\s:]*:)\S+/g;
const HEADER = /((?:authorization|cookie|api-?key|token):)(?![^"']*\$\{)[^"']+/gi;

/** Masks credentials written into a value that is not declared secret, such as a URL. */
export function redactCredentials(text: string): string {
  return text
    .replace(URL_LOGIN, '$1***@')
    .replace(CREDENTIAL, '$1***')
    .replace(USER_PASSWORD, '$1***')
    .replace(HEADER, '$1 ***');
}

/** Longer than any valid parameter value; bounds the matching time for invalid ones. */
const LENGTH_MAX = 8_192;

/** As `redactCredentials`, for a parameter value of any type. */
export function redactValue(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(redactValue);
  if (value !== null && typeof value === 'object')
    return Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [key, redactValue(inner)]),
    );
  return typeof value === 'string' ? redactCredentials(value.slice(0, LENGTH_MAX)) : value;
}
