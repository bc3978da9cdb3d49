/** What one template may cost: enough for the configuration of a proxy before a thousand nodes. */
export const TEMPLATE_LIMITS = {
  /** Characters of the template itself. */
  sourceLength: 65_536,
  /** Characters that it may write. */
  outputLength: 1_048_576,
  /** Rounds of loops, parts that are written, and items that are read. */
  steps: 1_000_000,
  /** Tags within tags. */
  depth: 32,
  /** Missing values that are listed individually. */
  missing: 20,
} as const;
