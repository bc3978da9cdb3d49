import { test } from 'vitest';
import { expectContainerStateKept } from './support/container-state';
import { RELEASE_4 } from './support/paths';
import { describeStoredData } from './support/stored-data-suite';

describeStoredData(RELEASE_4, {
  embedded: ['backup', 'agents'],
  PostgreSQL: ['backup'],
});

test('an agent keeps the state of its containers', () => expectContainerStateKept(RELEASE_4));
