import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { type GraphNode, parsePath, type System } from '../../../foundation/component/index.ts';
import type { NodeReport, NodesReport } from '../../../management/httpApi/index.ts';
import { nodesShownMax } from './limits.ts';

/** Returns the nodes of the component graph that a path selects. The failure says why the path is invalid. */
export function findNodes(system: System, path: string): Result<NodesReport, string> {
  const parsed = parsePath(path);
  if (!parsed.ok) return failure(parsed.error.text);
  const found = system.graph().search(parsed.value);
  if (!found.ok) return found;
  return success({ found: found.value.length, nodes: found.value.slice(0, nodesShownMax).map(reportOf) });
}

/** Sets all attributes that a path selects, or none if one rejects the value: JSON or text. Returns their number. */
export function setAttributes(system: System, path: string, value: string): Result<number, string> {
  return system.set(path, jsonOrText(value));
}

function jsonOrText(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    // Not valid JSON: plain text.
    return text;
  }
}

function reportOf(node: GraphNode): NodeReport {
  const { kind, path } = node;
  switch (node.kind) {
    case 'system':
      return { kind, path };
    case 'component': {
      const attributes = Object.fromEntries(node.attributes.map(({ name, value }) => [name, value]));
      const type = `${node.definition} ${node.version}`;
      return { kind, path, type, state: node.state, waiting: node.queued, attributes };
    }
    case 'port':
      return { kind, path, type: node.type, state: node.isConnected ? 'connected' : 'not connected' };
    case 'channel':
      return { kind, path, state: node.state, waiting: node.waiting };
    case 'attribute':
      return { kind, path, type: node.type, value: node.value };
  }
}
