// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fileBlock } from '@/agent/compliance/rule-types/file-block';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const wanted = { file: '/etc/hosts', block: '10.0.0.1 db\n', start: '# start', end: '# end' };

test('a block is added once and replaced between its markers', async () => {
  machine.put('/etc/hosts', '127.0.0.1 localhost');
  await machine.mend(fileBlock, wanted);
  machine.put('/etc/hosts', `${machine.text('/etc/hosts')}::1 localhost\n`);
  const finding = await machine.mend(fileBlock, { ...wanted, block: '10.0.0.2 db\n10.0.0.3 web' });
  expect(finding.differences).toEqual([]);
  expect(machine.text('/etc/hosts')).toBe(
    '127.0.0.1 localhost\n# start\n10.0.0.2 db\n10.0.0.3 web\n# end\n::1 localhost\n',
  );
});

test.each(['# start\nx\n', 'x\n# end\n', '# end\n# start\n'])(
  'a file with only one marker is left unchanged: %j',
  async (text) => {
    machine.put('/etc/hosts', text);
    await expect(machine.inspect(fileBlock, wanted)).rejects.toThrow('has only one block marker');
  },
);

test('an empty file gets the block', async () => {
  machine.put('/etc/hosts', '');
  await machine.mend(fileBlock, wanted);
  expect(machine.text('/etc/hosts')).toBe('# start\n10.0.0.1 db\n# end\n');
});

test('content containing a marker is rejected, since it would grow on each run', async () => {
  const block = 'x\n# end\ny';
  await expect(machine.inspect(fileBlock, { ...wanted, block })).rejects.toThrow(
    'the text must not contain its marker line "# end"',
  );
});
