name: shop
services:
  web: { command: /usr/bin/python3 web.py, instances: 2, depends_on: [db, queue] }
  files: { command: /usr/bin/python3 files.py, path: /files, keep: data }
  worker: { command: /usr/bin/python3 worker.py, instances: 1, depends_on: [queue] }
  bank: { command: node bank.mjs, path: /bank, instances: 2, depends_on: [queue] }
  db: { store: postgres }
  queue: { store: redis }
jobs:
  report: { command: /usr/bin/python3 report.py, schedule: "* * * * *", depends_on: [db] }
release: /usr/bin/python3 migrate.py
