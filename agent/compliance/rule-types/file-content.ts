import { z } from 'zod';
import { defineRuleType } from '../define-rule-type';
import { path, rightsSchema } from '../parameter-schemas';
import { textFinding } from '../text-finding';

export const fileContent = defineRuleType({
  name: 'file-content',
  summary: "Manages a file's content, creating it if missing.",
  parameters: z.strictObject({
    file: path.describe('File path.'),
    content: z.string().max(1_048_576).describe('File content.'),
    ...rightsSchema,
  }),
  inspect: ({ content, ...file }, machine) => textFinding(file, machine, () => content),
});
