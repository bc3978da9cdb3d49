import { z } from 'zod';
import type { ProbeDefinition, ProbeOfType } from './probe-definition';
import { durationMs } from './probe-fields';
import { secretsIn, splitHeader } from './probe-secrets';

/** Joiners and variation selectors are part of the spelling in Persian, Indic scripts and emoji. */
const INVISIBLE =
  /(?!(?<=\P{ASCII})(?:[\u200c\u200d]\P{ASCII}|\ufe0f))[\p{Cc}\p{Default_Ignorable_Code_Point}]/u;

export function targetProblem({ type, target }: ProbeDefinition): string | undefined {
  const [invisible] = INVISIBLE.exec(target) ?? [];
  if (invisible !== undefined) {
    const code = invisible.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0');
    return `contains the invisible character U+${code}; type the target again, or write it as ${encodeURIComponent(invisible)}`;
  }
  if (type === 'http' && secretsIn(target).length > 0)
    return 'a secret is not replaced in a URL; send it in a header or the body, or write $ as %24';
  // Resolvers read 010 as 8, and 192.0.2 as 192.0.0.2.
  const [, address] = /^(?:https?:\/\/)?(\d+\.[\d.]+)(?::\d+)?(?:[/?#]|$)/i.exec(target) ?? [];
  return address === undefined || z.ipv4().safeParse(address).success
    ? undefined
    : `invalid IPv4 address ${address}; expected four numbers from 0 to 255 without leading zeros`;
}

export function slowProblem({ slow, timeout }: ProbeDefinition): string | undefined {
  return slow !== undefined && durationMs(slow) >= durationMs(timeout)
    ? `expected less than the timeout of ${timeout}, after which the probe fails; lower slow or raise timeout`
    : undefined;
}

export function contentLengthProblem({ headers, body }: ProbeOfType<'http'>): string | undefined {
  const length = headers.map(splitHeader).find((header) => header?.name === 'content-length');
  if (length === undefined) return undefined;
  const advice = 'remove the header, which is set automatically';
  if (secretsIn(body).length > 0)
    return `Content-Length depends on the secret in the body; ${advice}`;
  const sizeBytes = new TextEncoder().encode(body).length;
  return length.value.trim() === String(sizeBytes)
    ? undefined
    : `Content-Length differs from the body, which has ${sizeBytes} bytes; ${advice}`;
}
