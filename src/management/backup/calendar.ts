/* Weeks and months in UTC. Each function takes milliseconds since 1970, and returns a number that counts its periods. */

const dayMs = 86_400_000;
/** The Gregorian calendar repeats after 400 years. */
const eraDays = 146_097;
/** From 1 March of the year 0 to 1970. A year that begins in March has its leap day at the end. */
const daysBefore1970 = 719_468;

/** A week begins on Monday. 1970 began on a Thursday. */
export function weekOf(atMs: number): number {
  return Math.floor((atMs / dayMs + 3) / 7);
}

/** After Howard Hinnant's `civil_from_days`. */
export function monthOf(atMs: number): number {
  const days = Math.floor(atMs / dayMs) + daysBefore1970;
  const era = Math.floor(days / eraDays);
  const day = days - era * eraDays;

  const leapDays = Math.floor(day / 1_460) - Math.floor(day / 36_524) + Math.floor(day / (eraDays - 1));
  const year = Math.floor((day - leapDays) / 365);
  const dayOfYear = day - (365 * year + Math.floor(year / 4) - Math.floor(year / 100));

  return (era * 400 + year) * 12 + Math.floor((5 * dayOfYear + 2) / 153);
}
