import { bidStep } from './limits.ts';

/** A place for one bidder. It starts at its reserve price. */
export interface Lot<Bidder> {
  price: number;
  winner: Bidder | undefined;
}

/** Lots that a bidder values equally, such as the slots of one parent. */
export interface Offer<Bidder> {
  readonly lots: readonly Lot<Bidder>[];
  readonly value: number;
}

/**
 * Assigns lots by the auction algorithm (Bertsekas 1988). A bidder takes the lot with the highest profit, and raises its
 * price until the second best would be as good. The former winner bids again. A bidder without a profit gets nothing.
 * The total value is within `bidStep` per bidder of the optimum.
 */
export function auction<Bidder>(offers: ReadonlyMap<Bidder, readonly Offer<Bidder>[]>): void {
  const waiting = [...offers.keys()];
  for (let bidder = waiting.pop(); bidder !== undefined; bidder = waiting.pop()) {
    let best: Lot<Bidder> | undefined;
    let bestProfit = 0;
    let secondProfit = 0;
    for (const { lots, value } of offers.get(bidder)!) {
      for (const lot of lots) {
        const profit = value - lot.price;
        if (profit <= secondProfit) continue;
        secondProfit = Math.min(profit, bestProfit);
        if (profit <= bestProfit) continue;
        best = lot;
        bestProfit = profit;
      }
    }

    if (best === undefined) continue;

    best.price += bestProfit - secondProfit + bidStep;
    if (best.winner !== undefined) waiting.push(best.winner);
    best.winner = bidder;
  }
}
