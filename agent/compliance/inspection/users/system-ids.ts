import { COMPLIANT, deferredFinding, type Finding } from '../../definitions/define-rule-type';
import type { FileReader } from '../../files/file-reader';
import { readLinked } from '../../files/read-linked';

/**
 * Reports an account whose ID is in the range of regular accounts; see login.defs(5). It is not
 * renumbered, because its files would keep the old ID.
 * @param account such as `user shop`
 */
export async function systemIdFinding(
  account: string,
  kind: 'UID' | 'GID',
  id: number,
  files: FileReader,
): Promise<Finding> {
  const { text } = await readLinked('/etc/login.defs', files);
  const setting = (name: string, fallback: number): number => {
    const values = text.matchAll(new RegExp(`^[ \\t]*${name}[ \\t]+"?(0x[\\da-f]+|\\d+)`, 'gim'));
    return Number([...values].at(-1)?.[1]?.replace(/^0(?=\d)/, '0o') ?? fallback);
  };
  const [first, last] = [setting(`${kind}_MIN`, 1_000), setting(`${kind}_MAX`, 60_000)];
  const isSystem =
    id >= setting(`SYS_${kind}_MIN`, 0) && id <= setting(`SYS_${kind}_MAX`, first - 1);
  if (isSystem || id < first || id > last) return COMPLIANT;
  const key = kind.toLowerCase();
  return deferredFinding(
    [{ what: `${key} of ${account}`, expected: `a system ${kind}`, found: String(id) }],
    `an existing account is not renumbered, because its files would keep the old ${kind}; set ${key} in the rule`,
  );
}
