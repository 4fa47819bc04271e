import { useEffect, useState } from 'preact/hooks';
import type { LoginReport, OverviewReport } from '../../../management/httpApi/index.ts';

export interface ViewProps {
  readonly overview: OverviewReport;
  readonly login: LoginReport;
  /** The state of the view that a link can share. */
  readonly query: Readonly<Partial<Record<string, string>>>;
}

/** Returns the address of a view, such as `#/apps?app=shop`. */
export function linkTo(path: string, query: ViewProps['query'] = {}): string {
  const given = Object.entries(query).filter((entry): entry is [string, string] => entry[1] !== undefined);
  return `#/${path}${given.length === 0 ? '' : `?${new URLSearchParams(given)}`}`;
}

/** Returns the address of the current view with some parameters changed. */
export function linkWith(changes: ViewProps['query']): string {
  const { path, query } = currentRoute();
  return linkTo(path, { ...query, ...changes });
}

export function navigateWith(changes: ViewProps['query']): void {
  location.hash = linkWith(changes);
}

export function useRoute(): ReturnType<typeof currentRoute> {
  const [route, setRoute] = useState(currentRoute);
  useEffect(() => {
    const onChange = (): void => setRoute(currentRoute());
    addEventListener('hashchange', onChange);
    onChange();
    return () => removeEventListener('hashchange', onChange);
  }, []);
  return route;
}

function currentRoute(): { readonly path: string; readonly query: ViewProps['query'] } {
  const [, path = '', search = ''] = /^#\/([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  return { path, query: Object.fromEntries(new URLSearchParams(search)) };
}
