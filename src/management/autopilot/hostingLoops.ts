/** The loops of applications, their data and video. Package `hosting` takes their decisions. */
export const hostingLoops = {
  instances: { axis: 'heal', senses: 'which instances run where', goal: 'each service has all its instances' },
  scale: { axis: 'tune', senses: 'requests and their latency', goal: 'answers are as fast as services want' },
  memory: {
    axis: 'tune',
    senses: 'the memory of machines and instances',
    goal: 'no machine runs out of memory, and high priorities run first',
  },
  sleep: {
    axis: 'tune',
    senses: 'the clients, jobs and timers of applications',
    goal: 'idle applications take no memory',
  },
  overload: {
    axis: 'protect',
    senses: 'the open requests of each client, and their latency',
    goal: 'no client takes a service from the others',
  },
  data: {
    axis: 'heal',
    senses: 'the copies of databases and kept folders',
    goal: 'each database and folder has a primary and three copies',
  },
  dns: { axis: 'heal', senses: 'which peers serve applications', goal: 'the names lead only to peers that serve' },
  maintenance: { axis: 'protect', senses: 'the updates of each machine', goal: 'no machine stays unpatched' },
  updates: { axis: 'protect', senses: 'the images in registries', goal: 'no application stays outdated' },
  streams: {
    axis: 'heal',
    senses: 'which peers ingest, coordinate and store streams',
    goal: 'each stream has its ingest, coordinator and copies',
  },
  seeding: {
    axis: 'tune',
    senses: 'pieces that reach viewers late',
    goal: 'peers feed as few viewers as deliver in time',
  },
  admission: {
    axis: 'protect',
    senses: 'the bytes that peers send to viewers',
    goal: 'each peer stays within its egress budget',
  },
} as const;

export type HostingLoopName = keyof typeof hostingLoops;
