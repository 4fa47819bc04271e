import { form } from './https.ts';

const login = { driver: 'pgsql', server: 'db', username: 'clerk', password: 'example', db: 'postgres' };

/** Logs in to the project `adminer`, and returns the page with the result of a query. */
export async function sqlByAdminer(
  query: string,
  curl: (path: string, ...words: string[]) => Promise<string>,
): Promise<string> {
  const post = (path: string, fields: Record<string, string>) =>
    curl(path, '-L', '-b', 'jar', '-c', 'jar', ...form(fields));

  await post('', {});
  const page = await post(
    '',
    Object.fromEntries(Object.entries(login).map(([name, value]) => [`auth[${name}]`, value])),
  );
  const [, token = ''] = /name=.token. value=.([\d:]+)/.exec(page) ?? [];

  return post('?pgsql=db&username=clerk&db=postgres&ns=public&sql=', { query, token });
}
