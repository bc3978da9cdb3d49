import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { runCommand } from '@/agent/compliance/applying/run-command';
import type { Finding, RuleType } from '@/agent/compliance/definitions/define-rule-type';
import { FileWriter } from '@/agent/compliance/files/file-writer';
import { createMachineView } from '@/agent/compliance/inspection/machine-view';
import { runProgram } from './run-program';

const { uid, gid } = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };

/** A host file system in its own folder, with real files and links. */
export class SmallMachine {
  readonly root = realpathSync(mkdtempSync(join(tmpdir(), 'opsbro-machine-')));
  /** Starts the programs that rules ask, such as in a namespace with this machine's files. */
  askPrefix: readonly string[] = [];
  readonly view = createMachineView({
    root: this.root,
    run: (words, timeoutMs) => runProgram([...this.askPrefix, ...words], timeoutMs),
  });
  readonly writer = new FileWriter({ root: this.root, run: runProgram });

  constructor() {
    // The user running the test owns everything, whatever the UID.
    this.put(
      '/etc/passwd',
      `me:x:${uid}:${gid}:Me,room 1:/home/me:/bin/sh\nnews:x:9:9::/:/bin/sh\n`,
    );
    this.put('/etc/group', `me:x:${gid}:\nnews:x:9:\n`);
  }

  at(path: string): string {
    return join(this.root, path);
  }

  put(path: string, text: string, mode = 0o644): void {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    writeFileSync(this.at(path), text);
    chmodSync(this.at(path), mode);
  }

  text(path: string): string | undefined {
    return existsSync(this.at(path)) ? readFileSync(this.at(path), 'utf8') : undefined;
  }

  /** The permission bits. */
  mode(path: string): number {
    return statSync(this.at(path)).mode & 0o7777;
  }

  names(folder: string): readonly string[] {
    return readdirSync(this.at(folder)).sort();
  }

  /** Inspects as a rule does, with parameters in pack format. */
  async inspect(type: RuleType, parameters: unknown): Promise<Finding> {
    return type.inspect(type.parameters.parse(parameters), this.view);
  }

  /** Remediates the rule's finding and inspects again. */
  async mend(type: RuleType, parameters: unknown): Promise<Finding> {
    const { changes } = await this.inspect(type, parameters);
    for (const change of changes) {
      if (change.is === 'unpack' || change.is === 'tree') throw new Error('the enforcer does that');
      if (change.is !== 'command') await this.writer.apply(change, '.fresh');
      else if (change.target === undefined) throw new Error(`${change.object} is no file`);
      else await runCommand(change, { run: runProgram, writer: this.writer });
    }
    return this.inspect(type, parameters);
  }

  remove(): void {
    rmSync(this.root, { recursive: true });
  }
}
