/** A program as its supervisor sees it. Without `pid` and `failure`, it was stopped or has finished. */
export interface SupervisedProgram {
  readonly name: string;
  readonly pid?: number;
  /** Such as `Supervisor reports FATAL`. */
  readonly failure?: string;
}
