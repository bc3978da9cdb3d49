import { aliasOf } from '../../define-command';
import exec from '../exec';

export default aliasOf(exec, 'executors exec');
