/**
 * Long simulations, and tests that start processes or wait for real timeouts. `npm run test:slow` runs them in place of
 * `npm test`. Each package keeps other tests there.
 */
export const slowTests = [
  'src/cell/{cells,cellsChaos}.test.ts',
  'src/cli/apps/deploy.test.ts',
  'src/gateway/gateway.test.ts',
  'src/gateway/pubsub/broker.test.ts',
  'src/network/peerNetwork.test.ts',
  'src/overlay/gossip/gossip.test.ts',
  'src/peer/process/backups/backupSchedule.test.ts',
  'src/peer/process/data/dataAdmin.test.ts',
  'src/peer/process/hosting/hostRunner.test.ts',
  'src/peer/process/operations/policyOperations.test.ts',
  'src/peer/process/security/invitationService.test.ts',
  'src/runner/taskList.test.ts',
  'src/runner/data/folders/copier/sender.test.ts',
  'src/router/router.test.ts',
  'src/component/crowd.test.ts',
  'src/overlay/ring/routing/routing.test.ts',
  'src/simulator/interactive/interactiveRings.test.ts',
  'test/{consoleData,largeSystem}.test.ts',
  'src/runner/instance/{guard,healthCheck}.test.ts',
  'src/security/secureSocket.test.ts',
  'src/simulator/{crossing,degrees,growth,heldMove,readIndex,regressions,replicaTarget,script,scrubbing,twoPhase}.test.ts',
  'src/simulator/checks/linearizationSearch.test.ts',
  'src/simulator/workloads/{merges,splits}.test.ts',
  'src/state/storage/mergeStates.test.ts',
  'src/world/real/{storage,tcpWire}.test.ts',
  'test/{commandOutput,commandReference,componentsCommand,policyCommand}.test.ts',
  'test/{data,overlay,register,upgrade}Guide.test.ts',
  'test/{connect,folderLock,package,permissions}.test.ts',
];
