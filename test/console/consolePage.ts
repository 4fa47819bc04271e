import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { type Browser, type BrowserContextOptions, chromium, type Locator, type Page } from 'playwright-core';
import { expect } from 'vitest';
import { run } from '../fixtures/peers/processes.ts';

export const patience = { timeout: 60_000 };
const quiet = ['--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update'];
const axeSource = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

export async function launchBrowser(): Promise<Browser> {
  return chromium.launch({
    executablePath: (await run('sh', ['-c', 'command -v chromium'])).trim(),
    args: ['--no-sandbox', '--disable-gpu', '--disable-sync', ...quiet],
  });
}

/** The console of one peer in a browser, used as an operator uses it. */
export class ConsolePage {
  readonly page: Page;
  /** Errors of scripts, violations of the security policy, and requests to other hosts. */
  readonly complaints: string[] = [];

  private constructor(page: Page) {
    this.page = page;
  }

  static async open(browser: Browser, url: string, options: BrowserContextOptions = {}): Promise<ConsolePage> {
    const page = await browser.newPage({ viewport: { width: 1400, height: 900 }, ...options });
    const opened = new ConsolePage(page);
    page.setDefaultTimeout(patience.timeout);
    page.on('pageerror', (error) => opened.complaints.push(String(error)));
    page.on('console', (message) => {
      // The browser also logs each refused request.
      if (message.type() === 'error' && !message.text().startsWith('Failed to load resource'))
        opened.complaints.push(message.text());
    });
    page.on('request', (request) => {
      if (new URL(request.url()).origin !== new URL(url).origin) opened.complaints.push(request.url());
    });
    await page.goto(url);
    return opened;
  }

  async visit(view: string): Promise<void> {
    await this.page.getByRole('navigation', { name: 'Views' }).getByRole('link', { name: view }).click();
    await this.page.getByRole('heading', { level: 1, name: view }).waitFor();
  }

  /** Opens the page of an application from the list. */
  async visitApp(name: string): Promise<void> {
    await this.visit('Applications');
    await this.page.getByRole('heading', { level: 3 }).getByRole('link', { name, exact: true }).click();
    await this.card(name).waitFor();
  }

  get tabs(): Locator {
    return this.page.getByRole('navigation', { name: /^Pages of/ }).getByRole('link');
  }

  async visitTab(title: string): Promise<void> {
    const tab = this.tabs.filter({ hasText: title });
    await tab.click();
    await tab.and(this.page.locator('[aria-current]')).waitFor();
  }

  card(name: string): Locator {
    return this.page.getByRole('region', { name, exact: true });
  }

  async sees(text: string | RegExp, within: Locator = this.page.locator('main')): Promise<void> {
    await within.getByText(text).first().waitFor();
  }

  /** Presses a button, and answers its dialog. */
  async act(button: string | RegExp, fields: Readonly<Record<string, string>> = {}): Promise<void> {
    await this.page.getByRole('button', { name: button }).click();
    await this.answer(fields);
  }

  /** Fills the fields of the open dialog by their labels, and confirms it. */
  async answer(fields: Readonly<Record<string, string>> = {}): Promise<void> {
    const dialog = this.page.getByRole('dialog');
    for (const [label, value] of Object.entries(fields)) {
      const control = dialog.locator('label', { hasText: new RegExp(`^${label}`) }).locator('input, select, textarea');
      if (await control.evaluate(({ tagName }) => tagName === 'SELECT')) await control.selectOption(value);
      else await control.fill(value);
    }
    await dialog.locator('button[type=submit]').click();
  }

  /** Waits for the outcome of an action, and closes it. */
  async outcome(text: string | RegExp): Promise<void> {
    await this.sees(text, this.page.locator('#notice'));
    await this.page.evaluate(() => document.querySelector<HTMLElement>('#notice button')?.click());
  }

  /** Returns the serious and critical findings of axe-core, and a note if the page is wider than its window. */
  async accessibilityProblems(): Promise<string[]> {
    if (await this.page.evaluate(() => !('axe' in window))) await this.page.evaluate(axeSource);
    return this.page.evaluate(async () => {
      const { axe } = window as unknown as { axe: typeof import('axe-core') };
      const { violations } = await axe.run({ resultTypes: ['violations'] });
      const serious = violations.filter(({ impact }) => impact === 'serious' || impact === 'critical');
      const overflow = document.documentElement.scrollWidth > innerWidth ? ['The page is too wide.'] : [];
      return [...serious.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`), ...overflow];
    });
  }

  /** Checks the page at the widths of a phone and of a laptop. */
  async checkAtBothWidths(name: string): Promise<void> {
    await this.page.getByText('Loading …').first().waitFor({ state: 'detached' });

    for (const width of [390, 1280]) {
      await this.page.setViewportSize({ width, height: 800 });
      // Charts take their new size a moment later.
      await expect
        .poll(() => this.accessibilityProblems(), { ...patience, message: `${name} at ${width}` })
        .toEqual([]);
      await this.picture(`${name}-${width}`);
    }
  }

  /** Saves a screenshot if SELFMAN_PICTURES names a folder. */
  async picture(name: string): Promise<void> {
    const folder = process.env['SELFMAN_PICTURES'];
    if (folder !== undefined) await this.page.screenshot({ path: join(folder, `${name}.png`), fullPage: true });
  }
}
