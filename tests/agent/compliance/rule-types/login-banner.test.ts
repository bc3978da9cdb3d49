// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { loginBanner } from '@/agent/compliance/rule-types/login-banner';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

test('both banners match, and getty expands nothing', async () => {
  machine.put('/etc/issue', 'Debian GNU/Linux 12 \\n \\l\n');
  const wanted = { text: 'Members of CORP\\staff only.' };
  expect((await machine.mend(loginBanner, wanted)).differences).toEqual([]);
  const texts = ['/etc/issue', '/etc/issue.net'].map((file) => machine.text(file));
  expect(texts).toEqual(['Members of CORP\\\\staff only.\n', 'Members of CORP\\staff only.\n']);
});
