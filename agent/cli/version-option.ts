import { z } from 'zod';

/** `--cas VERSION` of the key-value store. */
export const versionOption = z
  .string()
  .optional()
  .describe(
    'Require this local version (none: the key must not exist). Not a lock: other agents can write concurrently.',
  );
