import type { ProbeOfType } from './probe-definition';
import { type ProbeSecrets, replaceReferences, splitHeader } from './probe-secrets';

const escapeJson = (value: string): string => JSON.stringify(value).slice(1, -1);
const escapeForm = (value: string): string => String(new URLSearchParams({ '': value })).slice(1);

const ENCODINGS = {
  json: escapeJson,
  'json-json': (value: string) => escapeJson(escapeJson(value)),
  form: escapeForm,
  'json-form': (value: string) => escapeForm(escapeJson(value)),
  xml: (value: string) => value.replace(/[&<>"']/g, (mark) => `&#${mark.charCodeAt(0)};`),
  cdata: (value: string) => value.replaceAll(']]>', ']]]]><![CDATA[>'),
};

type Encoding = keyof typeof ENCODINGS;

/**
 * Makes the body refer to encoded copies of its secrets, so that agents of every version send a
 * valid body, and a header can use the same secret unencoded.
 */
export function withEncodedSecrets(
  { encode_secrets: encodes = true, ...definition }: ProbeOfType<'http'>,
  given: ProbeSecrets,
): { definition: ProbeOfType<'http'>; secrets: ProbeSecrets } {
  const secrets = { ...given };
  const type = definition.headers.map(splitHeader).find((one) => one?.name === 'content-type');
  const body = replaceReferences(definition.body, (name, offset) => {
    const encoding = encodingAfter(definition.body.slice(0, offset), type?.value ?? 'urlencoded');
    const value = Object.hasOwn(given, name) ? given[name] : undefined;
    if (!encodes || encoding === undefined || value === undefined) return `\${${name}}`;
    secrets[`${name}--${encoding}`] = ENCODINGS[encoding](value);
    return `\${${name}--${encoding}}`;
  });
  return { definition: { ...definition, body }, secrets };
}

const JSON_ESCAPED = /^(?=.*\\)(?:[^"\\]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*$/;
const FORM_ESCAPED = /%[\da-f]{2}/i;
const ALREADY_ENCODED: Readonly<Record<Encoding, RegExp>> = {
  json: JSON_ESCAPED,
  'json-json': JSON_ESCAPED,
  form: FORM_ESCAPED,
  'json-form': FORM_ESCAPED,
  xml: /&(?:amp|lt|gt|quot|apos|#\d+|#x[\da-f]+);/i,
  cdata: /\]\]><!\[CDATA\[/,
};

/** Names the secrets that look encoded and will be encoded again, unless the monitor says which it wants. */
export function encodingWarnings(definition: ProbeOfType<'http'>, given: ProbeSecrets): string[] {
  if (definition.encode_secrets !== undefined) return [];
  const { secrets } = withEncodedSecrets(definition, given);
  return Object.entries(given)
    .filter(([name, value]) =>
      Object.entries(ALREADY_ENCODED).some(
        ([encoding, form]) => `${name}--${encoding}` in secrets && form.test(value),
      ),
    )
    .map(
      ([name]) =>
        `body: the secret ${name} looks encoded already, and is encoded again; set encode_secrets: false to send it as entered, or encode_secrets: true to confirm.`,
    );
}

/** Undefined where a secret is not a value but a part of the body's syntax. */
function encodingAfter(before: string, contentType: string): Encoding | undefined {
  // JSON and XML are often sent with the default content type.
  if (/^\s*[{["]/.test(before)) return jsonEncoding(before);
  if (/^\s*</.test(before))
    return before.lastIndexOf('<![CDATA[') > before.lastIndexOf(']]>') ? 'cdata' : 'xml';
  const pair = before.slice(before.lastIndexOf('&') + 1);
  if (!/urlencoded/i.test(contentType) || !pair.includes('=')) return undefined;
  return /^[^=]*=[{[]/.test(pair) && jsonEncoding(pair) !== undefined ? 'json-form' : 'form';
}

function jsonEncoding(before: string): Encoding | undefined {
  let depth = 0;
  for (const [mark] of before.matchAll(/\\.|"/gs)) {
    if (mark === '"') depth = depth === 0 ? 1 : 0;
    // A string within a string, as in a GraphQL query.
    else if (mark === '\\"') depth = depth === 1 ? 2 : 1;
  }
  return ([undefined, 'json', 'json-json'] as const)[depth];
}
