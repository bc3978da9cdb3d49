import { test } from 'vitest';
import { expectContainerStateKept } from './support/container-state';
import { RELEASE_5 } from './support/paths';
import { describeStoredData } from './support/stored-data-suite';
import { expectPassFinished } from './support/unfinished-pass';

describeStoredData(RELEASE_5, {
  embedded: ['backup', 'agents', 'rollback'],
  PostgreSQL: ['backup', 'rollback'],
});

test('an agent keeps the state of its containers', () => expectContainerStateKept(RELEASE_5));

test('an agent finishes an interrupted pass, and keeps its file secret and rule modes', () =>
  expectPassFinished(RELEASE_5));
