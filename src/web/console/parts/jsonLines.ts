/** Yields the values of a response with one JSON text in each line. An incomplete last line is dropped. */
export async function* jsonLinesOf<T>({ body }: Response): AsyncGenerator<T> {
  const reader = body!.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';

  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = (rest + chunk.value).split('\n');
    rest = lines.pop()!;

    for (const line of lines) yield JSON.parse(line);
  }
}
