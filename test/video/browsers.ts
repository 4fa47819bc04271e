import axe from 'axe-core';
import { type Browser, chromium, type Page } from 'playwright-core';
import type { SwarmStats } from '../../src/web/player/index.ts';
import { run, until } from '../fixtures/peers/processes.ts';

const flags = [
  ...['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking'],
  ...['--disable-component-update', '--disable-sync', '--disable-background-timer-throttling'],
];

export async function launch(script?: string): Promise<Browser> {
  const executablePath = script ?? (await run('sh', ['-c', 'command -v chromium'])).trim();
  return chromium.launch({ executablePath, args: flags });
}

export interface PlayerState extends SwarmStats {
  readonly position: number;
  readonly frames: number;
  readonly height: number;
  readonly status: string;
}

/** A page with a player. It collects errors and violations of its content security policy. */
export class PlayerPage {
  readonly page: Page;
  readonly errors: string[] = [];

  private constructor(page: Page) {
    this.page = page;
  }

  /** `prepare` runs in the page before its scripts. */
  static async open(browser: Browser, url: string, prepare?: () => void): Promise<PlayerPage> {
    const opened = new PlayerPage(await browser.newPage({ viewport: { width: 360, height: 640 } }));
    opened.page.on('pageerror', (error) => opened.errors.push(String(error.stack)));
    opened.page.on('console', (message) => {
      if (message.text().includes('Content Security Policy')) opened.errors.push(message.text());
    });
    if (prepare !== undefined) await opened.page.addInitScript(prepare);
    await opened.page.goto(url);
    return opened;
  }

  state(): Promise<PlayerState> {
    return this.page.evaluate(() => {
      const { swarm, video, element } = window.player ?? document.querySelector('script[src$="player.js"]').player;
      const frames = video.getVideoPlaybackQuality().totalVideoFrames;
      const status = element?.querySelector('[role=status]').textContent;
      return { ...swarm.stats, position: video.currentTime, frames, height: video.videoHeight, status };
    });
  }

  async until(what: string, holds: (state: PlayerState) => boolean, limitMs = 40_000): Promise<PlayerState> {
    let last: PlayerState | undefined;
    const poll = async () => {
      await this.page.waitForTimeout(200);
      last = await this.state();
      return holds(last) ? last : undefined;
    };
    return until(what, poll, limitMs).catch((error) => {
      throw new Error(`${error.message}: ${JSON.stringify(last)} ${this.errors}`);
    });
  }

  says(text: string): Promise<PlayerState> {
    return this.until(`the message "${text}"`, ({ status }) => status.includes(text), 60_000);
  }

  /** Returns all findings of axe-core. */
  async accessibilityProblems(): Promise<string[]> {
    await this.page.evaluate(axe.source);
    const { violations } = await this.page.evaluate<axe.AxeResults>('axe.run({ preload: false })');
    return violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
  }

  /** Waits until the picture moves on by some seconds. */
  async plays(seconds = 1): Promise<PlayerState> {
    const start = await this.until('the first frame', ({ frames }) => frames > 0);
    return this.until(
      'playing',
      ({ position, frames }) => position > start.position + seconds && frames > start.frames,
    );
  }
}
