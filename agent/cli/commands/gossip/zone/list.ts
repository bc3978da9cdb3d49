import { aliasOf } from '../../../define-command';
import command from '../../zone/list';

export default aliasOf(command, 'gossip zone list');
