// Runs in a mount namespace. Prints why the inspection, and then the writer, refuse a removal.
import { statSync } from 'node:fs';
import { FileWriter } from '@/agent/compliance/files/file-writer';
import { createMachineView } from '@/agent/compliance/inspection/machine-view';
import { directory } from '@/agent/compliance/rule-types/directory';
import { runProgram as run } from './run-program';

async function main(root: string, path: string): Promise<void> {
  const wanted = { directory: path, present: false, recursive: true };
  const { remark = '' } = await directory.inspect(wanted, createMachineView({ root, run }));
  process.stdout.write(`${remark}\n`);
  if (!remark.includes('mount point')) return;
  const inode = String(statSync(root + path, { bigint: true }).ino);
  await new FileWriter({ root, run })
    .removeTree({ is: 'remove-tree', path, inode, entries: [] }, '.fresh')
    .catch((error) => process.stdout.write(`${error.message}\n`));
}

void main(process.argv[2], process.argv[3]);
