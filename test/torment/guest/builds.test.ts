import { test } from 'vitest';
import { guestForTests, guestMsMax } from '../../guest/guestForTests.ts';
import { interruptDeployments } from '../../guest/interruptedDeployments.ts';

const guest = guestForTests();

test('power losses during builds lose nothing', { timeout: guestMsMax }, () => interruptDeployments(guest, 'built', 4));
