/** Resource limits per template, sized for a proxy configuration with 1,000 backends. */
export const TEMPLATE_LIMITS = {
  /** Source length in characters. */
  sourceLength: 65_536,
  /** Output length in characters. */
  outputLength: 1_048_576,
  /** Loop iterations, writes and item reads. */
  steps: 1_000_000,
  /** Tag nesting depth. */
  depth: 32,
  /** Missing values that are listed individually. */
  missing: 20,
} as const;
