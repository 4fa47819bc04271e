import { element } from './element.ts';

/** The options of a run, from the address of the page (`?seed=7&peers=5`) and from the form that restarts the run. */
export class UrlOptions {
  readonly #form = element<HTMLFormElement>('again');

  /** A whole number within the bounds of its field, or `usual` if none is given. */
  number(name: string, usual: number): number {
    const field = this.#field(name);
    const wanted = Number(this.#given(name) ?? usual);
    const number = Number.isInteger(wanted) ? Math.min(Number(field.max), Math.max(Number(field.min), wanted)) : usual;
    field.value = String(number);
    return number;
  }

  /** One of the choices of its field, or the first one if none is given. */
  choice<T extends string>(name: string, choices: readonly T[]): T {
    const found = choices.find((one) => one === this.#given(name)) ?? choices[0]!;
    this.#field(name).value = found;
    return found;
  }

  /** Calls `begin` when the form is sent, after writing its values to the address of the page. */
  onAgain(begin: () => void): void {
    this.#form.addEventListener('submit', (event) => {
      event.preventDefault();
      const said = [...new FormData(this.#form)].map(([name, value]): [string, string] => [name, String(value)]);
      history.replaceState(undefined, '', `?${new URLSearchParams(said)}`);
      begin();
    });
  }

  #given(name: string): string | null {
    return new URLSearchParams(location.search).get(name);
  }

  #field(name: string): HTMLInputElement {
    return this.#form.elements.namedItem(name) as HTMLInputElement;
  }
}
