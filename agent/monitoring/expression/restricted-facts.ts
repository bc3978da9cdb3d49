import type { HostFacts } from '@/common/expression/host-facts';

const ONLY_THERE = 'available only on the node itself: opsbro evaluator eval';

/**
 * What an expression that came over the network may ask of the machine: what agent and cluster know
 * already. Its files, environment, packages and network are for who is at the machine. Whoever asked
 * what it is told why, where the value is missing.
 * @param onRefusal called whenever something else is asked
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
    isLink: refuse,
    readText: refuse,
    fileDigest: refuse,
    connects: refuse,
    addressOf: refuse,
    nameOf: refuse,
    hasPackage: refuse,
  };
}
