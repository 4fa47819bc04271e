services:
  web: { command: node server.js, instances: 2, depends_on: [db] }
  db: { store: postgres }
release: node migrate.js
