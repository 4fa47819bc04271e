import { isIPv4, isIPv6 } from 'node:net';
import { z } from 'zod';
import { failure, success } from '../../../foundation/base/index.ts';
import { captionBytesMax } from '../../../management/httpApi/index.ts';
import { prefixOfRange } from '../../../video/server/index.ts';
import { captionLanguagesMax, linkDaysMax, siteRangesMax, titleLengthMax } from '../core/limits.ts';
import type { Parameter } from '../http/index.ts';

const lineAdvice = `Invalid title or label. Use one line of up to ${titleLengthMax} characters.`;
const line = z
  .string(lineAdvice)
  .max(titleLengthMax, lineAdvice)
  .regex(/^\P{Cc}*$/u, lineAdvice);

const languageAdvice = 'Invalid language. Use a tag such as en, pt-BR or zh-Hant.';
const captions = z.object({
  language: z
    .string(languageAdvice)
    .regex(/^[a-z]{2,3}(-[a-z]{4})?(-([a-z]{2}|\d{3}))?$/i, languageAdvice)
    .transform((tag) => new Intl.Locale(tag).baseName),
  label: line.optional(),
  text: z
    .string()
    .regex(/^\uFEFF?WEBVTT([ \t\r\n]|$)/, 'Invalid captions. Use a WebVTT file, which begins with WEBVTT.')
    .refine(
      (text) => Buffer.byteLength(text) <= captionBytesMax,
      `A file of captions has at most ${captionBytesMax} bytes.`,
    )
    .nullable(),
});

export const detailsSchema = z.strictObject(
  {
    title: line.optional(),
    captions: z
      .array(captions)
      .max(captionLanguagesMax, `A stream has captions in at most ${captionLanguagesMax} languages.`)
      .refine(
        (all) => isDistinct(all.map(({ language }) => language)),
        'Two files of captions have the same language. Give each its own.',
      )
      .optional(),
  },
  'Invalid body. Use JSON with title or captions.',
);

const siteRange = z.object({
  range: z
    .string()
    .max(64)
    .refine((range) => prefixOfRange(range) !== undefined, {
      error: ({ input }) => `Invalid range ${input}. Use one such as 203.0.113.0/25 or 2001:db8::/48.`,
    }),
  name: z
    .string()
    .regex(/^[\w-]{1,63}$/, 'Invalid name of a site. Use up to 63 letters, digits and dashes.')
    .toLowerCase(),
});

export const sitesSchema = z
  .array(siteRange)
  .max(siteRangesMax, `A stream has at most ${siteRangesMax} ranges.`)
  .refine(
    (all) => isDistinct(all.map(({ range }) => prefixOfRange(range))),
    'A range is given twice. Give each one site.',
  );

const unitsMs = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** The life of a link, in milliseconds. */
export const linkLife: Parameter<number> = {
  placeholder: 'TIME',
  isOptional: true,
  parse(text = '4h') {
    const [, count, unit] = /^(\d+(?:\.\d+)?)([smhd])$/.exec(text) ?? [];
    const lifeMs = Math.round(Number(count) * unitsMs[unit as keyof typeof unitsMs]);
    const isValid = lifeMs >= unitsMs.s && lifeMs <= linkDaysMax * unitsMs.d;
    return isValid ? success(lifeMs) : failure(`Invalid expiry ${text}. Use 1s to ${linkDaysMax}d, such as 30m or 4h.`);
  },
};

function isDistinct(values: readonly unknown[]): boolean {
  return new Set(values).size === values.length;
}

export const srtAddressSchema = z
  .string()
  .refine(isIpAndPort, 'Invalid address to listen at. Use an IP address and a port, such as srt://0.0.0.0:9000.');

function isIpAndPort(address: string): boolean {
  const [, v4 = '', v6 = '', port] = /^(?:([\d.]+)|\[([\da-f:]+)\]):([1-9]\d{0,4})$/i.exec(address) ?? [];
  return (isIPv4(v4) || isIPv6(v6)) && Number(port) <= 65_535;
}
