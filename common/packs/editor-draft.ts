import { z } from 'zod';
import { packFileChange, packScope } from './pack-revision';

const DRAFT_FILES_MAX = 1_500;

const draftFile = packFileChange.extend({
  /** The deployed text when editing began; null if the scope did not have the file. */
  before: packFileChange.shape.text,
  /** It is merged with the current built-in file, so the push lists it in `follows`. */
  isUpdate: z.boolean().exactOptional(),
});

export type DraftFile = z.infer<typeof draftFile>;

/** A user's undeployed changes to a scope. */
export const editorDraft = z.strictObject({
  scope: packScope,
  /** Counts the saves, so that one browser tab cannot overwrite another. 0 before the first. */
  version: z.number().int().min(0),
  files: z.array(draftFile).max(DRAFT_FILES_MAX),
});

export type EditorDraft = z.infer<typeof editorDraft>;
