import { AppError } from '@/common/base/errors';

/** A result for which a command documents its own exit code. */
export class ExitError extends AppError {
  readonly exitCode: number;

  constructor(exitCode: number, message: string) {
    super('CONFLICT', message);
    this.exitCode = exitCode;
  }
}
