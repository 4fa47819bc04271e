import type { Context } from 'hono';
import { z } from 'zod';
import { streamNamePattern } from '../../../apps/hosting/index.ts';
import type { Result } from '../../../foundation/base/index.ts';
import { shareScopes, uploadPartBytes } from '../../../management/httpApi/index.ts';
import { heightMax, heightMin } from '../../../video/server/index.ts';
import { renditionsMax } from '../../../video/stream/index.ts';
import { publishBytesMax, sourceUrlLengthMax } from '../core/limits.ts';
import {
  flag,
  jsonOr,
  lines,
  nameOf,
  type Operation,
  operation,
  reply,
  reportOrEvents,
  textOrEmpty,
} from '../http/index.ts';
import type { StreamAdmin } from '../video/index.ts';
import { uploadIdPattern } from '../video/index.ts';
import { detailsSchema, linkLife, sitesSchema, srtAddressSchema } from './streamInput.ts';

const change = { role: 'operate', needsDeployKey: true } as const;

const heightAdvice = `Invalid renditions. Use up to ${renditionsMax} heights from ${heightMin} to ${heightMax}, such as 360,720.`;
const sourceAdvice = 'Invalid source. Use a file, or a URL that begins with http://, https://, rtmp:// or rtmps://.';
const listenAdvice =
  'Invalid address to listen at. Use a loopback address with a port, such as 127.0.0.1:1935: any sender is accepted there. For other machines use srt://0.0.0.0:9000.';

const publishSchema = z.object(
  {
    source: z.discriminatedUnion(
      'kind',
      [
        z.object({ kind: z.literal('test') }),
        z.object({
          kind: z.literal('url'),
          url: z
            .string()
            .max(sourceUrlLengthMax, sourceAdvice)
            .regex(/^(https?|rtmps?):\/\/[!-~]+$/, sourceAdvice),
        }),
        z.object({ kind: z.literal('listen'), address: z.string().refine(isLoopbackPort, listenAdvice) }),
        z.object({ kind: z.literal('srt'), address: srtAddressSchema }),
        z.object({ kind: z.literal('file'), upload: z.string().regex(uploadIdPattern, 'Invalid id of an upload.') }),
      ],
      sourceAdvice,
    ),
    heights: z
      .array(z.int(heightAdvice).min(heightMin, heightAdvice).max(heightMax, heightAdvice))
      .max(renditionsMax, heightAdvice)
      .default([]),
    share: z.enum(shareScopes, `Invalid scope of sharing. Use ${shareScopes.join(', ')}.`).default('all'),
    isPrivate: z.boolean('Invalid isPrivate. Use true or false.').optional(),
    isRecorded: z.boolean('Invalid isRecorded. Use true or false.').optional(),
    sites: sitesSchema.optional(),
    ...detailsSchema.shape,
  },
  'Invalid body. Use JSON with source, heights and share.',
);

export const streamOperations: readonly Operation[] = [
  operation({
    route: 'GET /tv',
    role: 'read',
    input: { watch: flag },
    summary:
      'JSON: the [video streams](../operate/video.md) (type `StreamReport`). `watch` streams the list as server-sent events',
    run: ({ streams }, { watch }) => reportOrEvents('Cannot list the streams', () => streams.admin.list(), watch),
  }),
  operation({
    ...change,
    route: 'PUT /tv/:name',
    action: 'publish the stream {name}',
    bodyBytesMax: publishBytesMax,
    summary:
      'Publishes a stream. The body is JSON (type `PublishRequest`). The response has lines of JSON (type `DeployLine`)',
    run: ({ streams }, _, context) => nameRefusal(context) ?? publish(streams.admin, context),
  }),
  operation({
    ...change,
    route: 'PUT /tv/:name/upload',
    // The audit trail has the request that publishes the file.
    isUnaudited: true,
    input: { id: textOrEmpty('ID'), offset: textOrEmpty('BYTES') },
    bodyBytesMax: uploadPartBytes,
    summary:
      'Stores the next part of a file on this peer, up to 4 MiB. The client chooses the id: 16 to 64 hexadecimal digits',
    async run({ streams }, { id, offset }, context) {
      if (!uploadIdPattern.test(id) || !/^\d{1,15}$/.test(offset))
        return reply('Invalid part. Use an id of 16 to 64 hexadecimal digits, and an offset in bytes.', 400);
      const part = new Uint8Array(await context.req.arrayBuffer());
      const store = () => streams.admin.upload(nameOf(context), id, Number(offset), part);
      return nameRefusal(context) ?? replyTo(await store(), 'Nothing was published', 409);
    },
  }),
  operation({
    ...change,
    route: 'PUT /tv/:name/details',
    action: 'change the title or captions of the stream {name}',
    bodyBytesMax: publishBytesMax,
    summary: 'Changes the title or the captions of a stream. The body is JSON (type `StreamDetails`)',
    async run({ streams }, _, context) {
      const parsed = detailsSchema.safeParse(await context.req.json().catch(() => undefined));
      if (!parsed.success) return reply(parsed.error.issues[0]!.message, 400);
      return replyTo(await streams.admin.setDetails(nameOf(context), parsed.data));
    },
  }),
  operation({
    route: 'POST /tv/:name/links',
    role: 'read',
    needsDeployKey: true,
    // A link for each viewer would displace all other entries.
    isUnaudited: true,
    keepsStatus: true,
    input: { expires: linkLife },
    summary:
      'JSON: a new link to a [private stream](../operate/video-audience.md) (type `StreamLink`). It lasts `4h` by default',
    run: async ({ streams }, { expires }, context) =>
      jsonOr('No link was issued', await streams.admin.link(nameOf(context), expires), 400),
  }),
  operation({
    ...change,
    route: 'DELETE /tv/:name/links',
    action: 'revoke all links to the stream {name}',
    summary: 'Revokes all links to a private stream',
    run: async ({ streams }, _, context) => replyTo(await streams.admin.revokeLinks(nameOf(context))),
  }),
  operation({
    ...change,
    route: 'POST /tv/:name/encoder',
    action: 'see the passphrase of the live stream {name}',
    summary:
      'JSON: the SRT addresses of a [live event](../operate/video-events.md), with the passphrase (type `EncoderAccess`)',
    run: async ({ streams }, _, context) =>
      jsonOr('There is no address for an encoder', await streams.admin.encoderAccess(nameOf(context)), 400),
  }),
  operation({
    ...change,
    route: 'POST /tv/:name/end',
    action: 'end the live stream {name}',
    summary: 'Ends a live stream, and waits for its recording. The response has lines of JSON (type `DeployLine`)',
    run: ({ streams }, _, context) =>
      lines(context, async (say) => {
        const done = await streams.admin.end(nameOf(context));
        await say(done.ok ? { kind: 'stream', stream: done.value } : { kind: 'error', error: done.error });
      }),
  }),
  operation({
    ...change,
    route: 'GET /tv/:name/media',
    isUnaudited: true,
    input: { part: textOrEmpty('FILE') },
    summary: 'The HLS playlist of the top rendition of a file or a recording, or the `part` that the playlist names',
    async run({ streams }, { part }, context) {
      if (!/^([0-9a-f]{64}\.(mp4|m4s))?$/.test(part)) return reply('Invalid part. Use a name from the playlist.', 400);

      const read = await streams.admin.readMedia(nameOf(context), part || 'top.m3u8');
      return read.ok
        ? new Response(read.value, {
            headers: { 'content-type': 'application/octet-stream', 'cache-control': 'no-store' },
          })
        : replyTo(read, 'Cannot export the video', 409);
    },
  }),
  ...(['stop', 'start'] as const).map((action) =>
    operation({
      ...change,
      route: `POST /tv/:name/${action}`,
      action: `${action} the stream {name}`,
      summary: action === 'stop' ? 'Stops serving a stream. Its files stay' : 'Serves a stopped stream again',
      run: async ({ streams }, _, context) =>
        replyTo(await streams.admin.setStopped(nameOf(context), action === 'stop')),
    }),
  ),
  operation({
    ...change,
    route: 'DELETE /tv/:name',
    action: 'remove the stream {name}',
    summary: 'Removes a stream and its files',
    run: async ({ streams }, _, context) => replyTo(await streams.admin.remove(nameOf(context))),
  }),
];

function nameRefusal(context: Context): Response | undefined {
  const name = nameOf(context);
  if (streamNamePattern.test(name)) return undefined;
  return reply(`Invalid name ${name}. Use up to 63 small letters, digits and dashes, no dash first.`, 400);
}

export function isLoopbackPort(address: string): boolean {
  const port = Number(/^(?:127(?:\.(?:0|[1-9]\d?|1\d\d|2[0-4]\d|25[0-5])){3}|\[::1\]):(\d{1,5})$/.exec(address)?.[1]);
  return port >= 1 && port <= 65_535;
}

function replyTo(result: Result<unknown, string>, problem = 'Nothing has changed', status = 400): Response {
  return result.ok ? new Response(null, { status: 204 }) : reply(`${problem}: ${result.error}.`, status);
}

async function publish(admin: StreamAdmin, context: Context): Promise<Response> {
  const parsed = publishSchema.safeParse(await context.req.json().catch(() => undefined));
  if (!parsed.success) return reply(parsed.error.issues[0]!.message, 400);
  return lines(context, async (say, left) => {
    const done = await admin.publish(nameOf(context), parsed.data, left);
    await say(done.ok ? { kind: 'stream', stream: done.value } : { kind: 'error', error: done.error });
  });
}
