/** `linux.generators.haproxy`, because a rule file may already be called `linux.haproxy`. */
const REPORTED_ID = /^([^.]+)\.generators\.(.+)$/;

/**
 * A generator's external ID, unique among rule files.
 * @param id such as `linux.haproxy`
 */
export function reportedGeneratorId(id: string): string {
  const at = id.indexOf('.');
  return `${id.slice(0, at)}.generators${id.slice(at)}`;
}

/** The generator's ID; undefined for a rule file. */
export function parseGeneratorId(text: string): string | undefined {
  const [, pack, name] = REPORTED_ID.exec(text) ?? [];
  return name && `${pack}.${name}`;
}
