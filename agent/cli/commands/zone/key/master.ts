import { aliasOf } from '../../../define-command';
import command from '../../gossip/zone/key/master';

export default aliasOf(command, 'zone key master');
