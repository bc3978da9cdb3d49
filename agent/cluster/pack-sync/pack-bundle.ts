import { existsSync } from 'node:fs';
import { z } from 'zod';
import { packDirectories } from '@/agent/packs/pack-source';
import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { PACK_NAME_FORM } from '@/common/base/pack';
import { isSignedBy, type Signer } from '@/common/node/ed25519';

export const SYNCED_LEVELS = ['global', 'zone'] as const;
const BUNDLE_BYTES_MAX = 1_048_576;

/** Relative, and without hidden or parent segments. */
const filePath = z
  .string()
  .max(255)
  .regex(/^\w[\w.@+-]*(?:\/\w[\w.@+-]*){0,6}$/);

export const packFiles = z.object({
  pack: z.string().regex(PACK_NAME_FORM),
  /** Empty for a withdrawn pack. */
  files: z.record(filePath, z.string()),
});

const packBundle = packFiles.extend({
  level: z.enum(SYNCED_LEVELS),
  /** Empty at the global level. */
  zone: z.string(),
  /** A node replaces a bundle only with a higher version. */
  version: z.int(),
});

export const signedBundle = z.object({
  text: z.string().max(BUNDLE_BYTES_MAX),
  signature: z.base64(),
});

export type PackFiles = z.infer<typeof packFiles>;
export type PackBundle = z.infer<typeof packBundle>;
export type SignedBundle = z.infer<typeof signedBundle>;

const transcript = (text: string) => Buffer.from(`opsbro pack-bundle v1\n${text}`);

/** @throws {AppError} INVALID if it is too large */
export function signBundle(bundle: PackBundle, signer: Signer): SignedBundle {
  const text = JSON.stringify(bundle);
  if (Buffer.byteLength(text) > BUNDLE_BYTES_MAX) {
    throw new AppError('INVALID', `Pack ${bundle.pack} exceeds the limit of 1 MiB.`);
  }
  return { text, signature: Buffer.from(signer.sign(transcript(text))).toString('base64') };
}

/** Does not verify the signature. */
export function parseBundle({ text }: SignedBundle): PackBundle | undefined {
  return packBundle.safeParse(parseJson(text)).data;
}

export function isBundleSignedBy({ text, signature }: SignedBundle, key: Uint8Array): boolean {
  return isSignedBy(key, transcript(text), Buffer.from(signature, 'base64'));
}

/** @throws {AppError} INVALID for a pack that cannot be transferred unchanged */
export function readPacksIn(root: string, only?: string): PackFiles[] {
  const directories = existsSync(root) ? packDirectories(root, false) : [];
  return directories
    .filter(({ name }) => (only ?? name) === name)
    .map(({ name, path, files, problem }) => {
      const texts = Object.fromEntries(files.map((file) => [file.name, file.text()]));
      const read = packFiles.safeParse({ pack: name, files: texts }).data;
      const isText = Object.values(texts).every((text) => !/[\0\ufffd]/.test(text));
      if (read !== undefined && isText && problem === undefined) return read;
      const reason = problem ?? 'only text files with plain names can be transferred';
      throw new AppError('INVALID', `${path}: ${reason}.`);
    });
}
