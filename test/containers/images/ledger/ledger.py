"""POST /N stores a number with a padding, and replies when the database calls it durable. GET /all lists them."""
import base64, json, os, subprocess, sys, threading, time, urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

padding = 'x' * 2000


def mariadb():
    import pymysql
    cursor = pymysql.connect(unix_socket='/tmp/socket', database='test', autocommit=True).cursor()
    cursor.execute('create table if not exists t (n int primary key, p text)')

    def read():
        cursor.execute('select n from t where p = %s', padding)
        return [n for n, in cursor]

    return lambda n: cursor.execute('replace into t values (%s, %s)', (n, padding)), read


def mongodb():
    import pymongo
    table = pymongo.MongoClient('127.0.0.1', journal=True).test.t
    table.find_one()
    return lambda n: table.insert_one({'n': n, 'p': padding}), lambda: table.distinct('n', {'p': padding})


def etcd():
    def call(name, **texts):
        body = json.dumps({key: base64.b64encode(text.encode()).decode() for key, text in texts.items()})
        return json.load(urllib.request.urlopen('http://127.0.0.1:2379/v3/kv/' + name, body.encode()))

    def read():
        rows = [row for digit in range(1, 10) for row in call('range', key=str(digit), range_end=f'{digit}:').get('kvs', [])]
        return [int(base64.b64decode(row['key'])) for row in rows]

    call('range', key='0')
    return lambda n: call('put', key=str(n), value=padding), read


def rabbitmq():
    import pika
    channel = pika.BlockingConnection(pika.ConnectionParameters('127.0.0.1', heartbeat=0)).channel()
    channel.queue_declare('t', durable=True)
    channel.confirm_delivery()
    persistent = pika.BasicProperties(delivery_mode=2)

    def read():
        numbers = [int(body.split()[0]) for body in iter(lambda: channel.basic_get('t')[2], None)]
        channel.basic_recover(requeue=True)
        return numbers

    return lambda n: channel.basic_publish('', 't', f'{n} {padding}', persistent, mandatory=True), read


def redis():
    import redis
    client = redis.Redis()
    client.hlen('t')
    return lambda n: client.hset('t', n, padding), lambda: [int(n) for n in client.hkeys('t')]


def sqlite():
    import sqlite3
    file = sqlite3.connect('/data/t.db', isolation_level=None, check_same_thread=False)
    file.executescript('pragma journal_mode = wal; pragma synchronous = full; create table if not exists t (n, p)')
    read = lambda: [n for n, in file.execute('select n from t where p = ?', [padding])]
    return lambda n: file.execute('insert into t values (?, ?)', (n, padding)), read


def leveldb():
    import plyvel
    table = plyvel.DB('/data/t', create_if_missing=True, write_buffer_size=256 * 1024)
    return lambda n: table.put(b'%d' % n, padding.encode(), sync=True), lambda: [int(n) for n, _ in table]


servers = {
    'mariadb': '[ -d /data/test ] || mariadb-install-db --no-defaults --user=root --datadir=/data; '
    'exec mariadbd --no-defaults --user=root --datadir=/data --socket=/tmp/socket --skip-networking --skip-grant-tables',
    'mongodb': 'exec mongod --dbpath /data --quiet --wiredTigerCacheSizeGB 0.25',
    'etcd': 'exec etcd --data-dir /data/etcd',
    'rabbitmq': 'RABBITMQ_MNESIA_BASE=/data RABBITMQ_NODENAME=rabbit@localhost exec rabbitmq-server',
    'redis': 'exec redis-server --dir /data --appendonly yes --appendfsync always',
}


def run_server(line):
    subprocess.call(line, shell=True)
    os._exit(1)


def connect(engine):
    while True:
        try:
            return globals()[engine]()
        except Exception as error:
            print('waiting:', repr(error), flush=True)
            time.sleep(0.5)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.reply(read if self.path == '/all' else list)

    def do_POST(self):
        self.reply(lambda: bool(write(int(self.path[1:]))))

    def reply(self, work):
        with lock:
            body = json.dumps(work()).encode()
        self.send_response_only(200)
        self.send_header('content-length', len(body))
        self.end_headers()
        self.wfile.write(body)


engine = sys.argv[1]
if engine in servers:
    threading.Thread(target=run_server, args=[servers[engine]], daemon=True).start()

lock = threading.Lock()
write, read = connect(engine)
ThreadingHTTPServer(('', 80), Handler).serve_forever()
