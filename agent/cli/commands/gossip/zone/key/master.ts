import { aliasOf } from '../../../../define-command';
import command from '../../../zone/key/master';

export default aliasOf(command, 'gossip zone key master');
