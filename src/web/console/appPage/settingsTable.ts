import { h, type JSX } from 'preact';
import type { AppReport } from '../../../management/httpApi/index.ts';
import { card, table } from '../parts/layout.ts';

const titles = ['Service', 'Image', 'Public ports'];
const digestLength = 'sha256:'.length + 12;

/** Shows the images and ports. Returns false if no service has any. */
export function settingsCard({ services }: AppReport): JSX.Element | false {
  const shown = services.filter(({ image, publicPorts }) => image ?? publicPorts);
  const rows = table('Settings', titles, shown, ({ name, image, imageName, publicPorts = [] }) => {
    const ports = publicPorts.map(({ port, protocol }) => (protocol === undefined ? port : `${port}/${protocol}`));

    return [
      name,
      h(
        'span',
        { class: 'text flexible', title: image },
        imageName ?? (image && `built, ${image.slice(0, digestLength)}`),
      ),
      ports.join(', '),
    ];
  });

  return shown.length > 0 && card('Settings', undefined, rows);
}
