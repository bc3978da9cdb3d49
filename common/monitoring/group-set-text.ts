import { z } from 'zod';
import { ExpressionError } from '@/common/expression/errors';
import { GROUP_SET_LIMITS } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';

/** A valid group set expression, or empty for all nodes. */
export const groupSetText = z
  .string()
  .trim()
  .max(GROUP_SET_LIMITS.length)
  .superRefine((text, context) => {
    try {
      if (text !== '') readGroupSet(text);
    } catch (error) {
      if (!(error instanceof ExpressionError)) throw error;
      context.addIssue({ code: 'custom', message: error.sentence });
    }
  });
