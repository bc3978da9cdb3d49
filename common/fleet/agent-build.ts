import { z } from 'zod';

/** The file that holds a build's manifest and signature, beside the files that it lists. */
export const SIGNED_BUILD_FILE = 'signed-build.json';
export const SIGNED_BUILD_BYTES_MAX = 65_536;
/** An agent with Node.js has about 40 MiB. */
const FILE_BYTES_MAX = 512 * 1_048_576;
const FILES_MAX = 64;

export const buildVersion = z
  .string()
  .regex(
    /^\d{1,6}\.\d{1,6}\.\d{1,6}(?:-[0-9A-Za-z.-]{1,32})?$/,
    'expected a version such as 0.2.1',
  );

/** A raw Ed25519 public key in base64. */
export const BUILD_KEY = /^[A-Za-z0-9+/]{43}=$/;

/** `archive` needs the host's Node.js, and `bundle` includes one. */
export type BuildKind = 'archive' | 'bundle' | 'deb' | 'rpm';

/** The platform of an `archive`. */
export const ANY_PLATFORM = 'any';

const label = z.string().regex(/^[a-z0-9-]{1,32}$/);

// Unknown fields and kinds are accepted, because older agents read the manifests of later versions.
const buildFile = z.object({
  name: z.string().regex(/^opsbro-[\w.~-]{1,120}$/),
  kind: label,
  platform: label,
  sizeBytes: z.int().positive().max(FILE_BYTES_MAX),
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
});

export const buildManifest = z.object({
  version: buildVersion,
  files: z.array(buildFile).min(1).max(FILES_MAX),
});

export type BuildFile = z.infer<typeof buildFile>;
export type BuildManifest = z.infer<typeof buildManifest>;

/** A signed build that the server offers to agents. */
export interface AgentBuildRow {
  readonly version: string;
  readonly files: readonly BuildFile[];
  /** The signer's key, as hosts list it in `upgrades.keys`. */
  readonly publicKey: string;
  readonly keyFingerprint: string;
  /** True after a rollback of the server. Agents cannot download such a build. */
  readonly isNewerThanServer: boolean;
}

/**
 * Orders versions by the rules of Semantic Versioning.
 * @returns a negative number if `one` is older
 */
export function compareBuildVersions(one: string, other: string): number {
  const [core, preRelease] = partsOf(one);
  const [otherCore, otherPreRelease] = partsOf(other);
  return (
    compareIdentifiers(core, otherCore) ||
    Number(preRelease.length === 0) - Number(otherPreRelease.length === 0) ||
    compareIdentifiers(preRelease, otherPreRelease)
  );
}

function partsOf(version: string): [core: string[], preRelease: string[]] {
  const [core = '', ...rest] = version.split('-');
  return [core.split('.'), rest.length === 0 ? [] : rest.join('-').split('.')];
}

function compareIdentifiers(ones: readonly string[], others: readonly string[]): number {
  const orders = ones.slice(0, others.length).map((one, at) => {
    const other = others[at] ?? '';
    const [isNumber, isOtherNumber] = [/^\d+$/.test(one), /^\d+$/.test(other)];
    if (isNumber && isOtherNumber) return Number(one) - Number(other);
    return Number(isOtherNumber) - Number(isNumber) || Number(one > other) - Number(one < other);
  });
  return orders.find((order) => order !== 0) ?? ones.length - others.length;
}

/** Such as `archive` or `deb linux-x64`. */
export function buildFileLabel({ kind, platform }: Pick<BuildFile, 'kind' | 'platform'>): string {
  return platform === ANY_PLATFORM ? kind : `${kind} ${platform}`;
}
