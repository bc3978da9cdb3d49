import { RELEASE_2 } from './support/paths';
import { describeStoredData } from './support/stored-data-suite';

describeStoredData(RELEASE_2, { PostgreSQL: ['backup', 'other database', 'agents'] });
