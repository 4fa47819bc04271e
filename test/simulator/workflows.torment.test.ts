import { describe } from 'vitest';
import { workflowCases } from '../../src/simulator/hosting/workflowFaults/cases.ts';
import { addWorkflowTests, longKinds } from './workflowTests.ts';

const kinds = Object.keys(workflowCases).filter((kind) => !longKinds.includes(kind));

describe.each(kinds)('%s', (kind) => addWorkflowTests(kind));
