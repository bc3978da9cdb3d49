import { aliasOf } from '../../../define-command';
import command from '../../zone/change';

export default aliasOf(command, 'gossip zone change');
