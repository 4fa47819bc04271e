import { test } from 'vitest';
import { guestForTests, guestMsMax } from '../../guest/guestForTests.ts';
import { interruptDeployments } from '../../guest/interruptedDeployments.ts';

const guest = guestForTests();

test('power losses during pulls lose nothing', { timeout: guestMsMax }, () => interruptDeployments(guest, 'pulled', 6));
