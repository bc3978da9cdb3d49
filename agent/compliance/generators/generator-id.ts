/** `linux.generators.haproxy`: a file of rules of the pack may be called `linux.haproxy`. */
const TOLD = /^([^.]+)\.generators\.(.+)$/;

/** What others know a generator by, among all files of rules. @param id `linux.haproxy` */
export function reportedGeneratorId(id: string): string {
  const at = id.indexOf('.');
  return `${id.slice(0, at)}.generators${id.slice(at)}`;
}

/** The generator that is meant; nothing where it is a file of rules. */
export function parseGeneratorId(told: string): string | undefined {
  const [, pack, name] = TOLD.exec(told) ?? [];
  return name && `${pack}.${name}`;
}
