// The program of a worker thread: all work whose duration depends on the text of a page.
import workerpool from 'workerpool';
import type { Source } from '../storage.ts';
import { diffHtml } from './diff.ts';
import { merge } from './merge.ts';
import { render } from './render.ts';
import { termsOf } from './terms.ts';

const tasks = {
  merge,
  diffHtml,
  render: (source: Source) => render(source)[0],
  index: (title: string, source: Source) => {
    const [rendering, links] = render(source);
    return { rendering, terms: termsOf(title, source.text, links) };
  },
};
export type Tasks = typeof tasks;

workerpool.worker(tasks);
