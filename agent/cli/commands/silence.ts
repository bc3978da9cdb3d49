import { aliasOf } from '@/common/node/cli/command';
import command from './alerts/silence';

export default aliasOf(command, 'silence');
