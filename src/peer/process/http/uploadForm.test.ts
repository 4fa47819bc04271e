import { randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { uploadFormIn } from './uploadForm.ts';

/** A request whose body arrives in pieces, as from a connection. */
function posted(body: Uint8Array, type: string | null): Request {
  const pieceBytes = 65_536;
  let at = 0;
  const stream = new ReadableStream({
    pull: async (to) => {
      await new Promise(setImmediate);
      to.enqueue(body.subarray(at, at + pieceBytes));
      at += pieceBytes;
      if (at >= body.length) to.close();
    },
  });
  const headers = { 'content-type': type ?? '' };
  return new Request('http://localhost/', { method: 'POST', body: stream, headers, duplex: 'half' } as RequestInit);
}

test('a form arrives as it was sent, and others are served while it is read', async () => {
  const bytes = randomBytes(32 * 2 ** 20);
  const sent = new FormData();
  sent.set('plan', '{"name":"Grüße"}');
  sent.set('files', new Blob([bytes]));
  const encoded = new Response(sent);
  const request = posted(new Uint8Array(await encoded.arrayBuffer()), encoded.headers.get('content-type'));
  let turns = 0;
  const timer = setInterval(() => turns++, 1);
  const form = await uploadFormIn(request);
  clearInterval(timer);
  expect(form?.fields.get('plan')).toBe('{"name":"Grüße"}');
  expect(bytes.equals(form!.files.get('files')!)).toBe(true);
  expect(turns).toBeGreaterThan(5);
});

test('what is no form, and half a form, is not taken for one', async () => {
  expect(await uploadFormIn(posted(Buffer.from('{}'), 'application/json'))).toBeUndefined();
  const half = '--x\r\ncontent-disposition: form-data; name="files"; filename="a"\r\n\r\nab';
  expect(await uploadFormIn(posted(Buffer.from(half), 'multipart/form-data; boundary=x'))).toBeUndefined();
});
