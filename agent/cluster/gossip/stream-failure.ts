/** Why a question over a stream has no answer, in words; who declines says so in an answer. */
export const STREAM_FAILURES = {
  /** Its machine answered. */
  refused: 'connection refused',
  timeout: 'request timed out',
  unreachable: 'no route to host',
  keyless:
    'without a zone key, gossip is limited to this host; run "opsbro gossip zone key import"',
  /** What is sealed with an unknown key is closed without a word. */
  unanswered:
    'the peer does not respond to this zone key; run "opsbro gossip zone key import" with its key',
} as const;

export type StreamFailure = keyof typeof STREAM_FAILURES;
