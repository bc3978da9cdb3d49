import { RELEASE_3 } from './support/paths';
import { describeStoredData } from './support/stored-data-suite';

describeStoredData(RELEASE_3, {
  embedded: ['backup', 'agents'],
  PostgreSQL: ['backup'],
});
