// For `setupFiles`: programs that inherit the worker's environment get the short-run flags.
import { SHORT_RUN_ENVIRONMENT } from './short-run-flags';

Object.assign(process.env, SHORT_RUN_ENVIRONMENT);
