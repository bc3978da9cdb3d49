import { aliasOf } from '@/common/node/cli/command';
import command from './gossip/join';

export default aliasOf(command, 'join');
