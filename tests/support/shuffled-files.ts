import { createHash } from 'node:crypto';
import { relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** These mostly wait, so they start first and run beside the other files. */
const FIRST = /(?:main-job|faulty-agents)\.test\.ts$/;

/**
 * Shuffles the files of each project. Vitest's own shuffle mixes projects, and a worker restarts
 * whenever the next file belongs to another one. Any subset of the files keeps its order.
 */
export class ShuffledFiles extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { root, sequence } = this.ctx.config;
    const seed = sequence.seed ?? Date.now();
    this.ctx.logger.log(`Files are shuffled. Repeat this order with --sequence.seed=${seed}\n`);
    const keyOf = ({ project, moduleId }: TestSpecification) =>
      `${project.name} ${FIRST.test(moduleId) ? 0 : 1} ${createHash('sha256')
        .update(`${seed} ${relative(root, moduleId)}`)
        .digest('hex')}`;
    return files
      .map((file) => ({ file, key: keyOf(file) }))
      .sort((a, b) => (a.key < b.key ? -1 : 1))
      .map(({ file }) => file);
  }
}
