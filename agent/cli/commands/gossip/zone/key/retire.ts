import { aliasOf } from '@/common/node/cli/command';
import command from '../../../zone/key/retire';

export default aliasOf(command, 'gossip zone key retire');
