# A wiki with history, search and live updates: selfman deploy examples/wiki
name: wiki
services:
  web:
    command: node dist/main.js
    instances: 2
    check: /wiki.css
    memory: 1G
    depends_on: [pages]
  pages:
    store: redis
