import { aliasOf } from '@/common/node/cli/command';
import command from '../../../zone/key/accept';

export default aliasOf(command, 'gossip zone key accept');
