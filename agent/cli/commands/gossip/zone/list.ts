import { aliasOf } from '@/common/node/cli/command';
import command from '../../zone/list';

export default aliasOf(command, 'gossip zone list');
