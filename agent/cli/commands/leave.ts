import { aliasOf } from '@/common/node/cli/command';
import command from './gossip/leave';

export default aliasOf(command, 'leave');
