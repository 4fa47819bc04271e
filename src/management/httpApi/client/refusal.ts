/** The text of an error response, or its status if it has no text. */
export async function refusalIn(response: Response): Promise<string> {
  const words = (await response.text()).trim();
  return words === '' ? `The peer answered ${response.status} ${response.statusText}.` : words;
}
