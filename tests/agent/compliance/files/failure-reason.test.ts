// @module-tag linux
import { afterEach, expect, test } from 'vitest';
import { SmallMachine } from '../small-machine';

const machine = new SmallMachine();
afterEach(() => machine.remove());

test('a failed file operation names the path of the rule, not its directory handle', async () => {
  const name = 'x'.repeat(300);
  await expect(machine.view.files.text(`/etc/${name}`)).rejects.toMatchObject({
    message: `/etc/${name} cannot be read: name too long`,
  });
  await expect(machine.view.files.text(`/${name}/a`)).rejects.toMatchObject({
    message: `/${name} cannot be opened: name too long`,
  });
});
