services:
  web:
    command: /usr/bin/gunicorn --bind $HOST:$PORT notes.wsgi
    instances: 2
    depends_on: [db]
  db: { store: postgres }
release: /usr/bin/python3 manage.py migrate
