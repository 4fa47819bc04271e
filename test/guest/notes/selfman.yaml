services:
  web: { command: node server.mjs, keep: data, memory: 256M, depends_on: [db, keys] }
  db: { store: postgres }
  keys: { store: redis }
