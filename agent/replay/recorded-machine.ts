import { createHash } from 'node:crypto';
import type { ClusterFacts, HostFacts } from '@/common/expression/host-facts';
import { Missing } from '@/common/expression/values';

/** A simulated host that has only the recorded files. */
export function recordedMachine(
  {
    platform,
    files,
  }: { readonly platform: string; readonly files: Readonly<Record<string, string>> },
  cluster: ClusterFacts,
): HostFacts {
  const textOf = (path: string) => (Object.hasOwn(files, path) ? files[path] : undefined);
  const isDirectory = (path: string) =>
    Object.keys(files).some((file) => file.startsWith(`${path.replace(/\/$/, '')}/`));
  const digest = (text: string, algorithm: string) =>
    createHash(algorithm).update(text, 'utf8').digest('hex');
  const noMetadata = async (): Promise<never> => {
    throw new Error('recordings contain no file metadata');
  };
  const nobody = async (): Promise<never> => {
    throw new Error('recordings contain no network data');
  };
  return {
    platform,
    cluster,
    variable: () => undefined,
    textDigest: digest,
    async fileKind(path) {
      if (textOf(path) !== undefined) return 'file';
      return isDirectory(path) ? 'directory' : undefined;
    },
    fileStatus: noMetadata,
    listDirectory: noMetadata,
    isLink: async () => false,
    readText: async (path, bytesMax) => textOf(path)?.slice(0, bytesMax),
    async fileDigest(path, algorithm) {
      const text = textOf(path);
      return text === undefined ? undefined : digest(text, algorithm);
    },
    connects: nobody,
    addressOf: nobody,
    nameOf: nobody,
    hasPackage: async () => new Missing('recordings contain no package data'),
  };
}
