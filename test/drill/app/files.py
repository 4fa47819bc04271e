"""Stores notes in SQLite and uploads as files, both in the kept folder."""
import sqlite3
import threading
from pathlib import Path

from server import serve

uploads = Path('data/uploads')
uploads.mkdir(parents=True, exist_ok=True)

database = sqlite3.connect('data/notes.db', isolation_level=None, check_same_thread=False)
lock = threading.Lock()


def query(statement, *values):
    with lock:
        return [row[0] for row in database.execute(statement, values)]


def content_of(name):
    return name * 500


def add_upload(name):
    part = uploads / f'{name}.part'
    part.write_text(content_of(name))
    part.rename(uploads / name)


def whole_uploads():
    return [path.name for path in uploads.iterdir() if not path.suffix and path.read_text() == content_of(path.name)]


query('pragma journal_mode = wal')
query('create table if not exists notes (name text)')

reads = {'/files/notes': lambda: query('select name from notes'), '/files/uploads': whole_uploads}
writes = {'/files/notes': lambda name: query('insert into notes values (?)', name), '/files/uploads': add_upload}
serve('files', reads, writes)
