import { aliasOf } from '@/common/node/cli/command';
import command from './gossip/members';

export default aliasOf(command, 'members');
