/** The variables that Coolify fills with random values. Its templates count on their lengths. */
import { type App, type AppPlan, entryOf } from '../app.ts';

export interface ValueShape {
  /** `bytes` are encoded, and `length` counts them. A `name` is valid in SQL without quotes. */
  readonly kind: 'name' | 'alphanumeric' | 'symbols' | 'hex' | 'bytes';
  readonly length: number;
}

/** `BASE64` is no encoding. */
const shapes: Readonly<Record<string, ValueShape>> = {
  USER: { kind: 'name', length: 16 },
  LOWERCASEUSER: { kind: 'name', length: 16 },
  PASSWORD: { kind: 'alphanumeric', length: 32 },
  PASSWORDWITHSYMBOLS: { kind: 'symbols', length: 32 },
  BASE64: { kind: 'alphanumeric', length: 32 },
  REALBASE64: { kind: 'bytes', length: 32 },
  HEX: { kind: 'hex', length: 32 },
};

/** Returns undefined for any other variable. */
export function shapeOfVariable(name: string): ValueShape | undefined {
  const [, word = '', length] = /^SERVICE_([A-Z0-9]+)_(?:(32|64|128)_)?\w+$/.exec(name) ?? [];
  const shape = entryOf(shapes, word);

  return shape && length ? { ...shape, length: Number(length) } : shape;
}

/** Returns the variables of a plan that need a generated value. */
export function generatedNamesIn({ services, remembered }: AppPlan): readonly string[] {
  const names = remembered?.followsHints ? services.flatMap(({ references = [] }) => references) : [];

  return [...new Set(names)].filter(shapeOfVariable);
}

/** Data depends on these secrets, and no one else has them. So neither a rollback nor a removal drops them. */
export function generatedSecretsOf({ secrets }: App): App['secrets'] {
  return Object.fromEntries(Object.entries(secrets).filter(([name]) => shapeOfVariable(name)));
}
