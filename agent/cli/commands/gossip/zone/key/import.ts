import { aliasOf } from '@/common/node/cli/command';
import command from '../../../zone/key/import';

export default aliasOf(command, 'gossip zone key import');
