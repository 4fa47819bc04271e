export const checkTitles = {
  lost: 'Nothing acknowledged is lost',
  unnamed: 'Each failure of a minute is named by the status and by an alert',
  unrecovered: 'Everything works and is green within three minutes',
  falseAlerts: 'No alert comes without a fault',
  failedSteps: 'All steps can be carried out',
} as const;

export type Check = keyof typeof checkTitles;

/** The violations of each check. */
export type Verdict = Readonly<Record<Check, readonly string[]>>;

export function printVerdict(verdict: Verdict): void {
  for (const [check, title] of Object.entries(checkTitles)) {
    const violations = verdict[check as Check];

    console.log(`${violations.length === 0 ? 'passed' : 'FAILED'}: ${title}`);
    for (const violation of violations) console.log(violation.replaceAll(/^/gm, '  '));
  }
}
