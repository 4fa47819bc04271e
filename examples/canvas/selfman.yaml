# People draw together: selfman deploy examples/canvas
name: canvas
services:
  web:
    command: node dist/server.js
    instances: 2
    depends_on: [data]
  data:
    store: redis
