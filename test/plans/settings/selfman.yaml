# The settings that no example has, and some without effect.
name: settings
shell: bash
references: true
release: node migrate.js
services:
  web:
    command: node web.js
    domains: [shop.example.org]
    depends_on: [api, broker, forge, db]
    environment: { SQL: $DB_HOST, LEVEL: "${LEVEL:-info}" }
    secrets: [KEY]
    rate_limits: { POST /login: 10 per minute }
    max_body_size: 1 MB
    start_timeout: 2m
    stop_grace_period: 3s
  api: { command: node api.js, keep: [a, b], isolation: none, fallback: a.html }
  broker: { command: broker, tcp: 1883, check: /up }
  mailer: { command: node mail.js, instances: 1-3, depends_on: keys, backlog: { keys: mail, per_instance: 5 } }
  forge: { image: "forge:1", command: run $a, port: 3000, keep: /data, tcp: ["2222:22"] }
  docs: { static: ./public/, path: /docs, fallback: /index.html }
  keys: { store: redis, instances: 3, memory: 1G }
  db: { store: postgres, version: 17, extensions: [pgvector], settings: { work_mem: 16MB }, environment: [A=b] }
jobs:
  report: { command: node report.js, schedule: "@annually", depends_on: db, memory: 64M }
