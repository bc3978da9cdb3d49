import { aliasOf } from '@/common/node/cli/command';
import command from '../../zone/change';

export default aliasOf(command, 'gossip zone change');
