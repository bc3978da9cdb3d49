/** Messages for stream requests that get no response. Declining a request is a response. */
export const STREAM_FAILURES = {
  /** The host is reachable. */
  refused: 'connection refused',
  timeout: 'request timed out',
  unreachable: 'no route to host',
  keyless: 'without a zone key, gossip is limited to this host; run "opsbro zone key import"',
  /** A stream encrypted with an unknown key is closed without a response. */
  unanswered:
    'the peer does not respond to this zone key; run "opsbro zone key import" with its key',
} as const;

export type StreamFailure = keyof typeof STREAM_FAILURES;
