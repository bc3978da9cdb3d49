/** Domain separation labels, so that a signature is valid for only one purpose. */
export type TranscriptContext =
  | 'opsbro server v2'
  | 'opsbro agent v2'
  | 'opsbro enrol v2'
  | 'opsbro agent-key v2'
  | 'opsbro endorse v2'
  | 'opsbro packs v1'
  | 'opsbro kill switch v1'
  | 'opsbro gossip-card v1'
  | 'opsbro gossip-left v1'
  | 'opsbro gossip-left-by-master v1'
  | 'opsbro gossip-accusation v1'
  | 'opsbro gossip-event v1'
  | 'opsbro gossip-letter v1'
  | 'opsbro kv-entry v1'
  | 'opsbro gossip-succession v1';

/**
 * The bytes to sign: the context and parts, length-prefixed so that the encoding is unambiguous.
 */
export function transcript(
  context: TranscriptContext,
  parts: readonly (Uint8Array | string)[],
): Uint8Array<ArrayBuffer> {
  const encoder = new TextEncoder();
  const encoded = [context, ...parts].map((part) =>
    typeof part === 'string' ? encoder.encode(part) : part,
  );
  const bytes = new Uint8Array(encoded.reduce((sum, part) => sum + 4 + part.length, 0));
  const view = new DataView(bytes.buffer);
  let at = 0;
  for (const part of encoded) {
    view.setUint32(at, part.length);
    bytes.set(part, at + 4);
    at += 4 + part.length;
  }
  return bytes;
}

/** Connection values that both sides know before authentication. */
export interface SessionNonces {
  /** 32 bytes each. */
  readonly agentNonce: Uint8Array;
  readonly serverNonce: Uint8Array;
  /** TLS channel binding (RFC 5705), 32 bytes; empty for none. */
  readonly binding: Uint8Array;
}

export function nonceParts({ agentNonce, serverNonce, binding }: SessionNonces) {
  return [agentNonce, serverNonce, binding] as const;
}
