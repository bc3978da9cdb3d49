import { packOfParameters } from './parameters/parameter-overrides';

const MONITORING_FILE =
  /^[^/]+\/(?:(?:checks|monitoring|dashboards|devices|rules|targets|recordings)\/|pack\.ya?ml$|[^/]+\.md$)/;

/**
 * Whether changing a pack file can modify hosts. Detectors and roles count, because rules and
 * generators select nodes by them.
 * @param packsWithRules if unknown, all parameters are assumed to affect rules
 */
export function modifiesHosts(path: string, packsWithRules?: ReadonlySet<string>): boolean {
  const pack = packOfParameters(path);
  if (pack !== undefined) return packsWithRules?.has(pack) ?? true;
  return !MONITORING_FILE.test(path);
}

/** Deploying or previewing such a file needs the enforce permission. */
export function definesRules(path: string): boolean {
  return /^[^/]+\/(?:(?:compliance|generators|install[eo]rs)\/|rule-modes\.yaml$)/.test(path);
}
