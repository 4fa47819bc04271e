/** Content types by file extension. */
export const contentTypes = {
  html: 'text/html; charset=utf-8',
  css: 'text/css; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
} as const;
/** The files of the page and their paths. `base.css` belongs to the page of the simulator too. */
export const pageFiles = {
  '/': 'index.html',
  '/base.css': '../base.css',
  '/page.css': 'page.css',
  '/page.js': 'page.js',
  '/apps.js': 'apps.js',
  '/element.js': 'element.js',
  '/figures.js': 'figures.js',
  '/labelSpacing.js': 'labelSpacing.js',
  '/loadChart.js': 'loadChart.js',
  '/loadHistory.js': 'loadHistory.js',
  '/loops.js': 'loops.js',
  '/ring.js': 'ring.js',
  '/table.js': 'table.js',
} as const satisfies Readonly<Record<string, `${string}.${keyof typeof contentTypes}`>>;
