import { aliasOf } from '@/common/node/cli/command';
import command from '../../../zone/key/master';

export default aliasOf(command, 'gossip zone key master');
