import { SteppedClock } from '@/common/node/stepped-clock';

/** A test clock that starts at the beginning of 2026 by default. */
export class FakeClock extends SteppedClock {
  constructor(wallMs = Date.UTC(2026, 0, 1)) {
    super(wallMs);
  }
}
