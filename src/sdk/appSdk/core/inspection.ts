import type { Key } from '../../../foundation/base/index.ts';
import type { System } from '../../../foundation/component/index.ts';
import type { NodeReport } from '../../../management/httpApi/index.ts';
import type { SimpleCommand } from '../../../store/command/index.ts';
import { findNodes, setAttributes } from './componentGraph.ts';
import { inspectionMs, nodesShownMax, responseBytesMax } from './limits.ts';
import { attributeKey, putJson, responseKey } from './records.ts';
import type { RecordView } from './recordView.ts';

/** A query of an operator, which every instance answers. With `value` it sets the attributes that the path selects. */
export interface InspectionRequest {
  readonly path: string;
  readonly value?: string | undefined;
}

/** The answer of one instance. */
export interface InspectionResponse {
  readonly found: number;
  readonly nodes: readonly NodeReport[];
  /** Why the path or the value was refused. */
  readonly error?: string | undefined;
}

/** Further components of an instance, which queries reach too. */
export interface Inspectable {
  readonly systems: readonly System[];
  /** Called after each read of the records. */
  onRecords(view: RecordView): void;
  /** Returns whether it is ready for a query. If not, it is asked again. */
  prepare(request: InspectionRequest): boolean;
  /** Stores those of the attributes that belong to single names. `done` is called only if all are committed. */
  saveAttributes(attributes: readonly NodeReport[], done: () => void): void;
}

export function isRequest(value: unknown): value is InspectionRequest {
  const { path, value: text = '' } = (value ?? {}) as Record<string, unknown>;
  return typeof path === 'string' && typeof text === 'string';
}

/** Applies a request to the systems of an instance. Returns the attributes that it has set, and the writes to make. */
export function inspect(id: string, holder: string, request: InspectionRequest, systems: readonly System[]) {
  let nodes: NodeReport[] = [];
  let found = 0;
  let error: string | undefined;

  for (const system of systems) {
    const selected = select(system, request);
    if (!selected.ok) error = selected.error;
    if (!selected.ok) continue;
    found += selected.value.found;
    nodes = nodes.concat(selected.value.nodes);
  }

  const assigned = request.value === undefined ? [] : nodes;
  const response = responseWrite(responseKey(id, holder), { found, nodes: nodes.slice(0, nodesShownMax), error });
  return { assigned, commands: [...assigned.flatMap(writeOf), response] };
}

/** Halves the nodes of a response until it fits. */
function responseWrite(key: Key, response: InspectionResponse): SimpleCommand {
  const { nodes } = response;
  const write = putJson(key, response);
  if (write.value.length > responseBytesMax && nodes.length > 0)
    return responseWrite(key, { ...response, nodes: nodes.slice(0, Math.floor(nodes.length / 2)) });

  return { ...write, expiry: { kind: 'after', afterMs: inspectionMs } };
}

function select(system: System, { path, value }: InspectionRequest): ReturnType<typeof findNodes> {
  const before = findNodes(system, path);
  if (value === undefined || !before.ok || before.value.found === 0) return before;

  // The path may select by the old value, so the nodes are found first. They read the current value.
  const selected = system.graph().path(path);
  const attributes = selected.filter((node) => node.kind === 'attribute');

  const set = setAttributes(system, path, value);
  if (!set.ok) return set;

  const nodes = attributes.map(
    (node): NodeReport => ({ kind: node.kind, path: node.path, type: node.type, value: node.value }),
  );
  return { ok: true, value: { found: set.value, nodes } };
}

/** Attributes of a named component itself are stored. Those of its children last until it moves. */
function writeOf({ path, value }: NodeReport): readonly SimpleCommand[] {
  return path.includes('/') ? [] : [putJson(attributeKey(path.replace('@', '/@')), value)];
}
