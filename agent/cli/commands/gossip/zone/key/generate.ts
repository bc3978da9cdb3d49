import { aliasOf } from '@/common/node/cli/command';
import command from '../../../zone/key/generate';

export default aliasOf(command, 'gossip zone key generate');
