import { aliasOf } from '../../../../define-command';
import command from '../../../zone/key/retire';

export default aliasOf(command, 'gossip zone key retire');
