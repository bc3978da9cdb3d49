import { AcceptedReports } from './accepted-reports';
import { SlotTable } from './slot-table';

/** The numbering within one epoch: reports from 1, series from slot 0. */
export class EpochState {
  readonly epoch: string;
  readonly slots: SlotTable;
  readonly accepted = new AcceptedReports();
  #sequence = 0;
  #protocol: number | undefined;
  #slotsWritten = 0;

  constructor(epoch: string, slots = new SlotTable()) {
    this.epoch = epoch;
    this.slots = slots;
  }

  nextSequence(): number {
    this.#sequence += 1;
    return this.#sequence;
  }

  /** @returns whether the server was upgraded to a newer protocol since the previous session */
  learntProtocol(protocol: number): boolean {
    const before = this.#protocol;
    this.#protocol = protocol;
    return before !== undefined && protocol > before;
  }

  /** The series added since the last call. */
  takeNewSeries() {
    const series = this.slots.between(this.#slotsWritten, this.slots.size);
    this.#slotsWritten = this.slots.size;
    return series;
  }
}
