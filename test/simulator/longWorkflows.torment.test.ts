import { describe } from 'vitest';
import { addWorkflowTests, longKinds } from './workflowTests.ts';

describe.each(longKinds)('%s', (kind) => addWorkflowTests(kind));
