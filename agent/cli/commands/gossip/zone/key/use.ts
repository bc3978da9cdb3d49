import { aliasOf } from '@/common/node/cli/command';
import command from '../../../zone/key/use';

export default aliasOf(command, 'gossip zone key use');
