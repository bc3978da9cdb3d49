import { z } from 'zod';
import { isUrl } from '@/common/base/parse-url';
import type { ProbeDefinition, ProbeOfType } from './probe-definition';
import { parseStatuses } from './probe-expectations';
import { durationMs } from './probe-fields';
import { secretsIn, splitHeader } from './probe-secrets';

const IPV4_EXPECTED = 'expected four numbers from 0 to 255 without leading zeros';

/** Joiners and variation selectors are part of the spelling in Persian, Indic scripts and emoji. */
const INVISIBLE =
  /(?!(?<=\P{ASCII})(?:[\u200c\u200d]\P{ASCII}|\ufe0f))[\p{Cc}\p{Default_Ignorable_Code_Point}]/u;

export function targetProblem(definition: ProbeDefinition): string | undefined {
  const error = targetError(definition);
  if (error !== undefined) return error;
  const { target } = definition;
  const [invisible] = INVISIBLE.exec(target) ?? [];
  if (invisible !== undefined) {
    const code = invisible.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0');
    return `contains the invisible character U+${code}; type the target again, or write it as ${encodeURIComponent(invisible)}`;
  }
  // Resolvers read 010 as 8, and 192.0.2 as 192.0.0.2.
  const address = numericHostOf(target);
  if (address === undefined || z.ipv4().safeParse(address).success) return undefined;
  return `the IPv4 address ${address} is read as ${new URL(`http://${address}`).hostname}; ${IPV4_EXPECTED}`;
}

/** The problem of a target that worked in no release. */
export function targetError({ type, target }: ProbeDefinition): string | undefined {
  if (type === 'http' && secretsIn(target).length > 0)
    return 'a secret is not replaced in a URL; send it in a header or the body, or write $ as %24';
  const address = numericHostOf(target);
  return address === undefined || isUrl(`http://${address}`)
    ? undefined
    : `invalid IPv4 address ${address}; ${IPV4_EXPECTED}`;
}

function numericHostOf(target: string): string | undefined {
  return /^(?:https?:\/\/)?(\d+\.[\d.]+)(?::\d+)?(?:[/?#]|$)/i.exec(target)?.[1];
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

/** Version 0.2.0 did not follow status 300. */
export function redirectProblem({ follow, expect }: ProbeOfType<'http'>): string | undefined {
  if (!follow || expect === '') return undefined;
  const isExpected = parseStatuses(expect);
  return isExpected?.(300) && !isExpected(200)
    ? 'status 300 with a Location header is followed; set follow: false to check that response itself'
    : undefined;
}
