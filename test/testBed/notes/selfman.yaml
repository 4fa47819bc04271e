services:
  web:
    command: /usr/bin/python3 -u server.py
    depends_on: [db]
    keep: data
  db: { store: postgres }
