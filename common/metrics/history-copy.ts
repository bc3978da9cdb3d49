/** The progress of copying the embedded store to VictoriaMetrics. */
export interface HistoryCopyStatus {
  readonly isDone: boolean;
  readonly copiedSeries: number;
  readonly totalSeries: number;
  /** Unreadable chunks, which were skipped. */
  readonly damagedChunks: number;
  /** Why this step copied nothing. */
  readonly waitingFor: string | null;
}
