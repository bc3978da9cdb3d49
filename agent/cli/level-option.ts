import { z } from 'zod';
import { OVERLOAD_LEVELS } from '@/agent/packs/overload-location';

export const levelOption = z
  .enum(OVERLOAD_LEVELS, `expected one of ${OVERLOAD_LEVELS.join(', ')}`)
  .default('local')
  .describe(`Target level: ${OVERLOAD_LEVELS.join(', ')}; local overrides all others.`);
