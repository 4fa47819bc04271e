/** A router's counters of eventual writes, for `status` and metrics. Only the router changes them. */
export class EventualFigures {
  /** All calls that began at this peer, eventual or not. */
  calls = 0;
  /** Writes that were answered before they were chosen. */
  taken = 0;
  /** Acknowledged writes that are not chosen yet. */
  owed = 0;
  /** Acknowledged writes that were given up: their cell refused them, or did not execute them in time. */
  lost = 0;
}
