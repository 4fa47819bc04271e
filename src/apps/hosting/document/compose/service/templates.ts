import { createHash } from 'node:crypto';
import { asTemplate, releaseValuePrefix } from '../../../index.ts';
import type { Template } from '../../../service/index.ts';
import { valueLengthMax } from '../../limits.ts';
import { refuse } from '../model/findings.ts';
import { type Setting, secretMark } from '../model/setting.ts';
import { markedTextOf } from '../model/values.ts';

const nameDigits = 12;

/** Turns the texts of one service into templates that contain no private value. */
export class Templates {
  /** The secrets and values to which they refer. */
  readonly references = new Set<string>();
  readonly values = new Map<string, string>();
  readonly #service: string;

  constructor(service: string) {
    this.#service = service;
  }

  /** `purpose` is unique in the service. It alone names the value, so an unchanged service gets the same plan. */
  of(setting: Setting, purpose: string, lengthMax = valueLengthMax): Template {
    const text = markedTextOf(setting);
    if (asTemplate(text).length > lengthMax)
      refuse(setting, `${setting.key} is too long. Use at most ${lengthMax} characters.`);

    const pieces = text.split(secretMark).map((piece, index) => {
      if (index % 2 === 1) return this.#secret(piece);
      return setting.isPrivate && piece !== '' ? this.#value(piece, `${purpose} ${index}`) : asTemplate(piece);
    });
    return pieces.join('');
  }

  /** If the secret is removed later, the container fails to start instead of getting an empty password. */
  #secret(name: string): Template {
    this.references.add(name);
    return `\${${name}?}`;
  }

  #value(text: string, purpose: string): Template {
    const hash = createHash('sha256').update(`${this.#service} ${purpose}`).digest('hex');
    const name = releaseValuePrefix + hash.slice(0, nameDigits);
    this.references.add(name);
    this.values.set(name, text);

    return `\${${name}}`;
  }
}
