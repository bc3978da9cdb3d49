const PRIMES = [0x01000193, 0x85ebca6b, 0xc2b2ae35, 0x27d4eb2f] as const;

/**
 * A stable 128-bit digest as 32 hexadecimal digits. It is not collision-resistant against
 * attackers.
 */
export function digestOf(text: string): string {
  const lanes = PRIMES.map((prime) => text.length ^ prime);
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    for (let lane = 0; lane < 4; lane++) {
      const mixed = Math.imul((lanes[lane] ?? 0) ^ code, PRIMES[lane] ?? 1);
      lanes[lane] = mixed ^ (mixed >>> 15);
    }
  }
  return lanes.map((lane) => finished(lane).toString(16).padStart(8, '0')).join('');
}

/** Avalanche step, as in the MurmurHash3 finaliser. */
function finished(lane: number): number {
  let hash = Math.imul(lane ^ (lane >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
