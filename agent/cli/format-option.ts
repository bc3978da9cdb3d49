import { z } from 'zod';
import { EXPORT_FORMATS } from '@/common/compliance/export/export-compliance';

/** `--format` of a compliance report. */
export const formatOption = z
  .enum(['text', ...EXPORT_FORMATS])
  .default('text')
  .describe('Output format.');
