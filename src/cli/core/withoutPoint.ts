/** The option with which a change goes on without its restore point. */

export const withoutPointOption = ['--without-point', 'go on although no restore point can have all data now'] as const;

export interface WithoutPointFlag {
  readonly withoutPoint?: boolean | undefined;
}

export function withoutPointQuery({ withoutPoint }: WithoutPointFlag): Record<string, string> {
  return withoutPoint ? { 'without-point': '' } : {};
}
