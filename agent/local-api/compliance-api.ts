import type {
  ComplianceReport,
  MadeChange,
  PlannedRule,
  RuleEvent,
} from '@/common/domain/compliance';

/** What the agent answers of its rules, and of what they change. */
export interface ComplianceApi {
  /** GET /v1/compliance; GET /compliance/state in the form of the original */
  compliance(): readonly ComplianceReport[];
  /** GET /v1/history/compliance; GET /compliance/history. Oldest first. */
  complianceHistory(): readonly RuleEvent[];
  /** GET /v1/generators; GET /generators/state in the form of the original */
  generators(): readonly ComplianceReport[];
  /** GET /v1/history/generators; GET /generators/history. Oldest first. */
  generatorHistory(): readonly RuleEvent[];
  /**
   * POST /v1/compliance/:name/run; PUT /compliance/launch with the name as the body. Runs a file of
   * rules now.
   * @throws {AppError} NOT_FOUND
   */
  runRules(name: string): Promise<ComplianceReport>;
  /** GET /v1/plan and /v1/plan/:name; GET /v1/generators/plan: what would change. @throws {AppError} NOT_FOUND */
  planRules(name?: string): Promise<readonly PlannedRule[]>;
  planGenerators(): Promise<readonly PlannedRule[]>;
  /** GET /v1/changes/:id/diff @throws {AppError} NOT_FOUND */
  madeChange(id: string): Promise<MadeChange>;
  /**
   * POST /v1/changes/:id/undo
   * @returns the number of the change that took it back
   * @throws {AppError} NOT_FOUND; CONFLICT for what cannot be taken back; FORBIDDEN while paused
   */
  undoChange(id: string): Promise<string>;
  /** PUT /v1/changes/pause with `{"why": "…"}`, DELETE /v1/changes/pause. @returns why nothing is changed now; empty where it is */
  pauseChanges(why: string | undefined): string;
}
