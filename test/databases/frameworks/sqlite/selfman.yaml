services:
  web: { command: node server.js, keep: data }
