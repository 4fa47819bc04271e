"""The connection to the drill, which receives results and switches defects on."""
import json
import os
import threading
import time
from http.client import HTTPConnection
from pathlib import Path

release = json.loads(Path('release.json').read_text())
connection = HTTPConnection(release['outside'])
connection.connect()
address = connection.sock.getsockname()[0]
lock = threading.Lock()
defects = []


def post(path, body=''):
    with lock:
        try:
            connection.request('POST', path, body)

            return json.load(connection.getresponse())
        except OSError:
            connection.close()
            raise


def update_defects(program):
    defects[:] = release['defects'] + post('/defects')

    if f'{program} exits' in defects or f'{program} exits on {address}' in defects:
        print(f'{program} has a defect')
        os._exit(1)


def watch_defects(program):
    def watch():
        while True:
            time.sleep(2)
            update_defects(program)

    update_defects(program)
    threading.Thread(target=watch, daemon=True).start()
