import type { Stream } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { StreamDetails } from '../../../management/httpApi/index.ts';
import { packCaptions } from '../../../video/server/index.ts';
import { captionLanguagesMax, packedCaptionBytesMax } from '../core/limits.ts';

type StoredDetails = Pick<Stream, 'title' | 'captions'>;

/** Returns the title and the captions of a stream after a change. The failure is a reason. */
export async function changedDetails(
  stream: StoredDetails & { readonly source: { readonly kind: string } },
  { title = stream.title, captions: changes = [] }: StreamDetails,
): Promise<Result<StoredDetails, string>> {
  if (changes.length > 0 && stream.source.kind !== 'file')
    return failure('only a file or a recording can have captions');

  const byLanguage = new Map(stream.captions?.map((one) => [one.language, one]));
  for (const { language, label, text } of changes) {
    if (text !== null)
      byLanguage.set(language, { language, label: label || nameOf(language), packed: await packCaptions(text) });
    else if (!byLanguage.delete(language)) return failure(`there are no captions in the language ${language}`);
  }

  const captions = [...byLanguage.values()];
  if (captions.length > captionLanguagesMax)
    return failure(`a stream has captions in at most ${captionLanguagesMax} languages`);
  if (captions.reduce((sum, { packed }) => sum + packed.length, 0) > packedCaptionBytesMax)
    return failure(
      `the captions of a stream may take ${packedCaptionBytesMax / 1024} KiB when compressed. Leave out a language`,
    );

  return success({ ...(title !== undefined && { title }), captions });
}

/** Returns the name of a language in that language. */
function nameOf(language: string): string {
  return language === 'und'
    ? 'Captions'
    : (new Intl.DisplayNames([language, 'en'], { type: 'language' }).of(language) ?? language);
}
