import { aliasOf } from '@/common/node/cli/command';
import exec from '../exec';

export default aliasOf(exec, 'executors exec');
