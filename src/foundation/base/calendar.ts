const minuteMs = 60_000;
const dayMs = 86_400_000;

/** The date in UTC of a time since 1970. Years begin in March here, so that a leap day is the last one. */
export function dateOf(atMs: number): { readonly year: number; readonly month: number; readonly day: number } {
  const days = Math.floor(atMs / dayMs) + 719_468;
  const era = Math.floor(days / 146_097);
  const ofEra = days - era * 146_097;
  const yearOfEra = Math.floor(
    (ofEra - Math.floor(ofEra / 1_460) + Math.floor(ofEra / 36_524) - Math.floor(ofEra / 146_096)) / 365,
  );
  const ofYear = ofEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100));
  const fromMarch = Math.floor((5 * ofYear + 2) / 153);
  const month = fromMarch < 10 ? fromMarch + 3 : fromMarch - 9;
  const day = ofYear - Math.floor((153 * fromMarch + 2) / 5) + 1;
  return { year: yearOfEra + era * 400 + (month <= 2 ? 1 : 0), month, day };
}

/** The minute as text, such as `2026-12-21T03:00Z`. */
export function minuteText(atMs: number): string {
  const two = (value: number): string => String(value).padStart(2, '0');
  const { year, month, day } = dateOf(atMs);
  const hour = Math.floor(atMs / 3_600_000) % 24;
  const minute = Math.floor(atMs / minuteMs) % 60;
  return `${year}-${two(month)}-${two(day)}T${two(hour)}:${two(minute)}Z`;
}
