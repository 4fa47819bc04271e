import { test } from 'vitest';
import { guestForTests, guestMsMax } from '../fixtures/guest/guestForTests.ts';
import { interruptDeployments } from '../fixtures/guest/interruptedDeployments.ts';

const guest = guestForTests();

test('power losses during pulls lose nothing', { timeout: guestMsMax }, () => interruptDeployments(guest, 'pulled', 6));
