import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import type { TestHost } from './host';
import { must } from './run';

/** The container cannot reach a package mirror, so it gets this host's rpm and libraries. */
export async function copyRpmInto(host: TestHost): Promise<void> {
  const libraries = (await must('ldd', '/usr/bin/rpm')).match(/(?<==> )\/\S+/g) ?? [];
  for (const path of ['/usr/bin/rpm', '/usr/lib/rpm/rpmrc', '/usr/lib/rpm/macros', ...libraries]) {
    const copy = join(host.root, path);
    if (!existsSync(copy)) cpSync(path, copy, { dereference: true });
  }
}
