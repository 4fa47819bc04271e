import type Hls from 'hls.js';
import { streamPaths } from '../../video/stream/index.ts';
import { panelMs, retryMs } from './limits.ts';
import { Panel, styled } from './panel.ts';
import { Swarm } from './swarm.ts';

const sharingKey = 'selfman-sharing';

/** A video element with the panel below it. It starts again after an error, for example when a stream returns. */
export class Player {
  readonly element: HTMLElement;
  readonly video = styled('video', { display: 'block', width: '100%', aspectRatio: '16 / 9', background: '#000' });
  readonly swarm: Swarm;
  hls: Hls | undefined;
  readonly #url: URL;
  readonly #panel: Panel;
  readonly #status = styled('div', { marginTop: '8px' });

  constructor(url: URL) {
    this.#url = url;
    this.swarm = new Swarm(url, { sharing: withStorage((storage) => storage.getItem(sharingKey)) !== 'off' });
    this.#panel = new Panel(this.swarm.sharing, (isOn) => {
      this.swarm.sharing = isOn;
      withStorage((storage) => storage.setItem(sharingKey, isOn ? 'on' : 'off'));
    });

    // Browsers start a video by themselves only if it is muted.
    Object.assign(this.video, { controls: true, autoplay: true, muted: true, playsInline: true });
    this.video.addEventListener('playing', () => this.#showStatus(''));
    this.#status.role = 'status';
    this.#showStatus('');
    this.element = styled('div', {}, this.video, this.#status, this.#panel.element);
  }

  /** Without hls.js or Media Source Extensions, as on older iPhones, the browser plays plain HLS. */
  start(HlsClass: typeof Hls | undefined): void {
    if (HlsClass?.isSupported()) {
      this.#load(HlsClass, -1);
      setInterval(() => this.#panel.show(this.swarm.stats, this.swarm.info?.share !== 'off'), panelMs);
      return;
    }
    this.#panel.element.remove();
    if (this.video.canPlayType('application/vnd.apple.mpegurl') === '')
      this.#showStatus('This browser cannot play HLS.');
    else this.video.src = `${this.#url}/${streamPaths.master}`;
  }

  #load(HlsClass: typeof Hls, startPosition: number): void {
    const hls = this.swarm.attach(new HlsClass({ ...this.swarm.config, startPosition }));
    this.hls = hls;

    const { MANIFEST_LOAD_ERROR, LEVEL_LOAD_ERROR } = HlsClass.ErrorDetails;
    const isPlaylistLost = (details: string): boolean =>
      details === MANIFEST_LOAD_ERROR || details === LEVEL_LOAD_ERROR;
    hls.on(HlsClass.Events.ERROR, (_, { fatal, details }) => {
      if (!fatal && !isPlaylistLost(details)) return;
      const position = this.swarm.info?.isLive === false ? this.video.currentTime || startPosition : -1;
      this.#showStatus(this.swarm.problem || 'The stream was interrupted. Trying again.');
      queueMicrotask(() => hls.destroy());
      hls.off(HlsClass.Events.ERROR);
      setTimeout(() => this.#load(HlsClass, position), retryMs * (0.5 + Math.random()));
    });

    hls.attachMedia(this.video);
  }

  #showStatus(text: string): void {
    this.#status.textContent = text;
    this.#status.hidden = text === '';
  }
}

/** The access to storage throws in sandboxed frames. */
function withStorage<T>(use: (storage: Storage) => T): T | undefined {
  try {
    return use(localStorage);
  } catch {
    return undefined;
  }
}
