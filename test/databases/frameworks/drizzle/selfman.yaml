services:
  web: { command: node server.js, depends_on: [db] }
  db: { store: postgres }
release: node migrate.js
