import { z } from 'zod';
import { PACK_NAME_FORM } from '@/common/base/pack';
import { PARAMETER_NAME_FORM, SECRET_LENGTH_MAX } from '@/common/base/parameter';
import { parameterScope } from './parameter-scope';

/** Precedes the Base64 text of a stored binary secret. It is a noncharacter, so no text has it. */
export const BINARY_MARK = '\ufdd0';

export const packSecretKey = z.strictObject({
  pack: z.string().regex(PACK_NAME_FORM, 'expected a pack name'),
  name: z.string().regex(PARAMETER_NAME_FORM, 'expected a parameter name'),
  scope: parameterScope,
});

export type PackSecretKey = z.infer<typeof packSecretKey>;

export const packSecret = packSecretKey.extend({
  /** Empty for nodes that must not use the secret of a wider scope. */
  value: z.string().max(SECRET_LENGTH_MAX, `a secret can have ${SECRET_LENGTH_MAX} characters`),
  /** With `base64`, the value encodes bytes, which rules write to files unchanged. */
  encoding: z.literal('base64').optional(),
});

export type PackSecret = z.infer<typeof packSecret>;

/** The default reason of a revision that changes only secrets. */
export function stagedReason(secrets: readonly PackSecretKey[]): string {
  const names = secrets.map(({ pack, name }) => `${pack}.${name}`).join(', ');
  return `Changed the ${secrets.length === 1 ? 'secret' : 'secrets'} ${names}`.slice(0, 500);
}

/** A secret without its value. */
export interface PackSecretRow extends PackSecretKey {
  /** The scope with the node's name, such as `node db-1`. */
  readonly label: string;
  /** It is written in a pack file, which every node in the scope receives. */
  readonly isInFile: boolean;
  readonly destinations: readonly string[];
  readonly updatedMs: number;
  readonly updatedBy: string;
  /** Names of the nodes that it is sent to; empty for a secret in a file. */
  readonly nodes: readonly string[];
  /** Nodes that need it but do not receive it. */
  readonly withheld: readonly { readonly node: string; readonly reason: string }[];
}

/** Replaces a secret in the pack files that the server stores and shows. */
export const SECRET_PLACEHOLDER = /<secret:[0-9a-f]{24}>/g;
