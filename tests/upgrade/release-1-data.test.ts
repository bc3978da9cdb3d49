import { RELEASE_1 } from './support/paths';
import { describeStoredData } from './support/stored-data-suite';

describeStoredData(RELEASE_1, { embedded: ['backup', 'other database', 'agents'] });
