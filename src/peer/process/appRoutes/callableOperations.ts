import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { namesShown, namesShownMax } from '../core/limits.ts';
import { jsonOr, limitParameter, type Operation, operation, type Parameter, reply, required } from '../http/index.ts';
import type { AppStores, StoredType } from '../loops/index.ts';
import { cursorIn, type NameCursor, readCallable, readNames, typeReportOf } from '../loops/index.ts';

const unreadable = 'Cannot read the callable components';

const cursor: Parameter<NameCursor | undefined> = {
  placeholder: 'CURSOR',
  isOptional: true,
  parse(text, name) {
    if (text === undefined) return success(undefined);

    const parsed = cursorIn(text);
    return parsed ? success(parsed) : failure(`Invalid ${name}. Use the field next of the previous page.`);
  },
};

export const callableOperations: readonly Operation[] = [
  operation({
    route: 'GET /apps/:name/callables',
    role: 'operate',
    forTokens: 'app',
    keys: 'all',
    summary:
      'JSON: the types of [callable components](../program/callable.md) of an application, with their instances (type `CallableTypeReport`)',
    async run({ appStores }, _input, { req }) {
      const found = await appStores.types(req.param('name')!);
      if (!found.ok) return jsonOr(unreadable, found);

      return Response.json(found.value.map(({ ringView, type }) => typeReportOf(ringView, type)));
    },
  }),
  operation({
    route: 'GET /apps/:name/callables/:type/names',
    role: 'operate',
    forTokens: 'app',
    keys: 'all',
    input: { limit: limitParameter(namesShown, namesShownMax), after: cursor },
    summary: 'JSON: a page of the stored `names` of a type. It may be short: continue while it has a cursor in `next`',
    run: ({ appStores }, { limit, after }, { req }) =>
      withType(appStores, req.param(), (type) => readNames(appStores, type, limit, after)),
  }),
  operation({
    route: 'GET /apps/:name/callables/:type/record',
    role: 'operate',
    forTokens: 'app',
    keys: 'all',
    input: { name: required('COMPONENT', { mayBeEmpty: true }) },
    summary: 'JSON: the owner, state, timers and attributes of one name, which does not wake (type `CallableReport`)',
    run: ({ appStores }, { name }, { req }) =>
      withType(appStores, req.param(), (type) => readCallable(appStores, type, name)),
  }),
];

async function withType(
  stores: AppStores,
  { name: app = '', type }: Readonly<Record<string, string>>,
  read: (type: StoredType) => Promise<Result<unknown, string>>,
): Promise<Response> {
  const found = await stores.types(app);
  if (!found.ok) return jsonOr(unreadable, found);

  // The store of an earlier release may have the type too.
  const matching = found.value.filter((one) => one.type === type);
  const chosen = matching.find((one) => one.ringView.serversOf(one.type).length > 0) ?? matching.at(-1);
  if (chosen === undefined) return reply(`There is no type ${app}/${type}. selfman loops shows the types.`, 404);

  return jsonOr(unreadable, await read(chosen));
}
