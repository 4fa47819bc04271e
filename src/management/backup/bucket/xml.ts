/* The responses of S3 have no CDATA, and no element within one of the same name. */

const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

/** Returns the content of each element with a name and without attributes. It takes linear time. */
export function elementsIn(xml: string, name: string): string[] {
  return xml
    .split(`<${name}>`)
    .slice(1)
    .flatMap((rest) => {
      const end = rest.indexOf(`</${name}>`);
      return end < 0 ? [] : rest.slice(0, end);
    });
}

/** Returns the text of the first element with a name. */
export function textIn(xml: string, name: string): string | undefined {
  return elementsIn(xml, name)[0]?.replace(/&(amp|lt|gt|quot|apos|#\d{1,4}|#x[\da-fA-F]{1,4});/g, characterOf);
}

function characterOf(_entity: string, name: string): string {
  return entities[name] ?? String.fromCharCode(Number(`0${name.slice(1)}`));
}
