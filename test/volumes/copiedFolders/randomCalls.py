"""`run|read FOLDER FIRST COUNT` runs the random file and SQLite calls of some seeds, or reads what they have left."""
import hashlib, json, mmap, multiprocessing, os, random, sqlite3, sys, time

FILES = ['a', 'b', 'd/a', 'e/a']
DATABASES = ['x.db', 'y.db']
CALLS = 60


class Calls:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.connections = {}
        self.maps = []

    def file(self):
        return self.random.choice(FILES)

    def content(self):
        return self.random.randbytes(self.random.choice([1, 5000, 70000, 600000]))

    def open(self, name):
        if name not in self.connections:
            # Without a timeout each lock of another process is an error.
            connection = self.connections[name] = sqlite3.connect(name, timeout=0, isolation_level=None)
            connection.executescript('pragma synchronous = off; pragma wal_autocheckpoint = 9; create table if not exists t (v)')
        return self.connections[name]

    def close(self, name):
        if name in self.connections:
            self.connections.pop(name).close()

    def sql(self, *choices, values=()):
        return self.open(self.random.choice(DATABASES)).execute(self.random.choice(choices), values).fetchall()

    def call_append(self):
        with open(self.file(), 'ab') as file:
            return file.write(self.content())

    def call_replace(self):
        with open('draft', 'wb') as file:
            file.write(self.content())
        os.replace('draft', self.file())

    def call_rename(self):
        os.rename(*self.random.sample(self.random.choice([FILES, ['d', 'e']]), 2))

    def call_remove(self):
        os.remove(self.file())

    def call_mkdir(self):
        os.mkdir('d')

    def call_chmod(self):
        os.chmod(self.random.choice(FILES + ['d']), self.random.choice([0o755, 0o700, 0o750]))

    def call_map(self):
        with open(self.file(), 'r+b') as file:
            self.maps.append(mmap.mmap(file.fileno(), 1))

    def call_write_mapped(self):
        for mapped in self.maps:
            mapped[0] = self.random.randrange(256)

    def call_insert(self):
        return self.sql('insert into t values (?)', values=(self.content(),))

    def call_change(self):
        return self.sql('vacuum', 'delete from t where rowid % 2', 'begin exclusive', 'commit', 'rollback')

    def call_journal_mode(self):
        return self.sql(*(f'pragma journal_mode = {mode}' for mode in ['wal', 'wal', 'delete', 'truncate', 'persist', 'memory']))

    def call_pragma(self):
        return self.sql('pragma wal_checkpoint(truncate)', 'pragma wal_checkpoint(restart)', 'pragma locking_mode = exclusive', 'pragma mmap_size = 9999999')

    def call_build(self):
        self.open('next.db').execute('pragma journal_mode = wal').fetchall()
        self.open('next.db').execute('insert into t values (?)', (self.content(),))

    def call_swap(self):
        name = self.random.choice(DATABASES)
        self.close('next.db')
        self.close(name)
        os.rename('next.db', name)

    def step(self):
        name = self.random.choice([name for name in dir(self) if name.startswith('call_')])
        try:
            result = getattr(self, name)()
        except (OSError, sqlite3.Error) as error:
            result = str(error)
        return [name, result, sorted(os.listdir())]


def run(seed):
    calls = Calls(seed)
    results = []
    for _ in range(CALLS):
        results.append(calls.step())
        time.sleep(float(os.environ.get('PAUSE', 0)))
    # The process ends without closing its databases, so logs and journals stay.
    unclosed.append(calls)
    return results


def read(seed):
    found = {}
    for folder, _, names in os.walk('.'):
        found[folder] = os.stat(folder).st_mode
        for path in (os.path.join(folder, name) for name in names if '.db-' not in name):
            if path.endswith('.db'):
                database = sqlite3.connect(path)
                assert database.execute('pragma integrity_check').fetchall() == [('ok',)], (seed, path)
                content = ''.join(database.iterdump()).encode()
            else:
                content = open(path, 'rb').read()
            found[path] = [os.stat(path).st_mode, hashlib.sha256(content).hexdigest()]
    return found


def work(seed):
    os.makedirs(f'{root}/{seed}', exist_ok=True)
    os.chdir(f'{root}/{seed}')
    return seed, {'run': run, 'read': read}[action](seed)


unclosed = []
action, root, first, count = sys.argv[1], os.path.abspath(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])
with multiprocessing.get_context('fork').Pool(25, maxtasksperchild=1) as pool:
    print(json.dumps(dict(pool.map(work, range(first, first + count), 1))))
