"""Stores each note as a row in PostgreSQL and as a line in the kept folder."""
import json
import os
import uuid
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psycopg2

folder = Path('data')


def query(statement, *values):
    with closing(psycopg2.connect(os.environ['DATABASE_URL'])) as connection:
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute(statement, values)

        return [row[0] for row in cursor] if cursor.description else []


def add_note(text):
    query('insert into notes values (%s)', text)

    with open(folder / 'notes.txt', 'a') as file:
        file.write(text + '\n')

    print('stored ' + text)


def fill_database(megabytes):
    for _ in range(int(megabytes)):
        query('insert into blobs values (%s)', os.urandom(1_000_000))


def fill_folder(megabytes):
    (folder / str(uuid.uuid4())).write_bytes(os.urandom(int(megabytes) * 1_000_000))


reads = {
    '/': lambda: 'ok',
    '/notes': lambda: query('select text from notes'),
    '/lines': lambda: (folder / 'notes.txt').read_text().splitlines(),
}
writes = {'/notes': add_note, '/fill/database': fill_database, '/fill/folder': fill_folder}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.reply(reads[self.path]())

    def do_POST(self):
        body = self.rfile.read(int(self.headers['content-length']))
        self.reply(writes[self.path](body.decode()))

    def reply(self, value):
        body = json.dumps(value).encode()

        self.send_response_only(200)
        self.send_header('content-length', len(body))
        self.send_header('connection', 'close')
        self.end_headers()
        self.wfile.write(body)


folder.mkdir(exist_ok=True)
query('create table if not exists notes (text text); create table if not exists blobs (bytes bytea)')

ThreadingHTTPServer.request_queue_size = 100
ThreadingHTTPServer((os.environ['HOST'], int(os.environ['PORT'])), Handler).serve_forever()
