import type { HostFacts } from '@/common/expression/host-facts';

const ONLY_THERE = 'available only on the node itself: opsbro evaluator eval';

/**
 * Limits remote expressions to data that the agent and cluster already have. Files, environment,
 * packages and network access return a missing value with the reason.
 * @param onRefusal called for each restricted access
 */
export function restrictedFacts(
  { platform, textDigest, cluster }: HostFacts,
  onRefusal: () => void = () => undefined,
): HostFacts {
  const refuse = async (): Promise<never> => {
    onRefusal();
    throw new Error(ONLY_THERE);
  };
  return {
    platform,
    textDigest,
    cluster,
    variable() {
      onRefusal();
      throw new Error(ONLY_THERE);
    },
    fileKind: refuse,
    fileStatus: refuse,
    listDirectory: refuse,
    isLink: refuse,
    readText: refuse,
    fileDigest: refuse,
    connects: refuse,
    addressOf: refuse,
    nameOf: refuse,
    hasPackage: refuse,
  };
}
