/** The numbers of the system calls that Node lacks, and Perl therefore makes. */
const genericCalls = { unshare: 97, setns: 268, mount: 40, umount2: 39, pivot_root: 41 };
const genericIdCalls = { setgroups: 159, setresgid: 149, setresuid: 147 };
const callsByArchitecture: Partial<Record<NodeJS.Architecture, Readonly<Record<string, number>>>> = {
  x64: {
    unshare: 272,
    setns: 308,
    mount: 165,
    umount2: 166,
    pivot_root: 155,
    setgroups: 116,
    setresgid: 119,
    setresuid: 117,
  },
  arm64: { ...genericCalls, ...genericIdCalls },
  riscv64: { ...genericCalls, ...genericIdCalls },
};
const commonCalls = { open_tree: 428, move_mount: 429, mount_setattr: 442 };

/** Arguments: the ID, then pairs of a `Mapping` and a path, then `--` and the program. */
const script = String.raw`
my ($CLONE_NEWNS, $CLONE_NEWUSER) = (0x20000, 0x10000000);
my ($AT_FDCWD, $AT_EMPTY_PATH, $AT_RECURSIVE) = (-100, 0x1000, 0x8000);
my ($OPEN_TREE_CLONE, $OPEN_TREE_CLOEXEC, $MOVE_MOUNT_F_EMPTY_PATH) = (1, 0x80000, 4);
my ($MS_REC, $MS_SLAVE, $MNT_DETACH, $MOUNT_ATTR_IDMAP) = (0x4000, 0x80000, 2, 0x100000);

sub attempt { my ($name, @values) = @_; syscall($calls{$name}, @values) }
sub call { my $result = attempt(@_); $result >= 0 or die "$_[0]: $!\n"; $result }

sub write_map {
  my ($path, $text) = @_;
  open(my $file, '>', $path) or die "no user namespace: $!\n";
  syswrite($file, $text) or die "no user namespace: $!\n";
}

# Only a process outside a namespace can give it other IDs than its own.
sub user_namespace {
  my ($id) = @_;
  pipe(my $entered, my $entering) && pipe(my $released, my $holding) or die "pipe: $!\n";

  my $child = fork // die "fork: $!\n";
  if ($child == 0) {
    close $holding;
    call('unshare', $CLONE_NEWUSER);
    close $entering;
    <$released>;
    exit;
  }

  close $entering;
  <$entered>;
  write_map("/proc/$child/uid_map", "0 $id 1\n");
  # A file whose group has no mapping cannot be written.
  write_map("/proc/$child/gid_map", "0 $id 1\n1 1 60000\n");
  open(my $namespace, '<', "/proc/$child/ns/user") or die "no user namespace: $!\n";

  close $holding;
  waitpid($child, 0);
  $namespace;
}

sub clone_tree {
  my ($mapping, $path, $namespace) = @_;
  my $tree = call('open_tree', $AT_FDCWD, $path, $OPEN_TREE_CLONE | $OPEN_TREE_CLOEXEC | $AT_RECURSIVE);
  return $tree if $mapping eq 'none';

  my $attributes = pack('Q4', $MOUNT_ATTR_IDMAP, 0, 0, fileno $namespace);
  my $result = attempt('mount_setattr', $tree, '', $AT_EMPTY_PATH | $AT_RECURSIVE, $attributes, length $attributes);
  die "the file system of $path allows no ID-mapped mount: $!\n" if $result < 0 && $mapping eq 'required';
  $tree;
}

sub attach {
  my ($tree, $place, $is_folder) = @_;
  mkdir substr($place, 0, pos $place) while $place =~ m{/}g;
  if ($is_folder) { mkdir $place } elsif (!-e $place) { open(my $file, '>', $place) }

  call('move_mount', $tree, '', $AT_FDCWD, $place, $MOVE_MOUNT_F_EMPTY_PATH);
}

my $namespace = user_namespace(shift);
call('unshare', $CLONE_NEWNS);
call('mount', 0, '/', 0, $MS_REC | $MS_SLAVE, 0);

my @trees;
while ((my $mapping = shift) ne '--') {
  my $path = shift;
  push @trees, [clone_tree($mapping, $path, $namespace), ".$path", -d $path] if -e $path;
}

umask 022;
call('mount', 'tmpfs', '/tmp', 'tmpfs', 0, 'mode=755');
chdir '/tmp' or die "chdir: $!\n";
mkdir 'tmp';
symlink "usr/$_", $_ for qw(bin sbin lib lib64);
attach(@$_) for @trees;

# A user may mount /proc only while one without covers exists, and a machine that is a container covers parts of its own.
mkdir '.proc';
attempt('mount', 'proc', '.proc', 'proc', 0, 0);

# Copies of the other mounts would keep their devices busy.
call('pivot_root', '.', '.');
call('umount2', '.', $MNT_DETACH);
chdir '/' or die "chdir: $!\n";

call('setgroups', 0, 0);
call('setns', fileno $namespace, $CLONE_NEWUSER);
call('setresgid', 0, 0, 0);
call('setresuid', 0, 0, 0);
exec { $ARGV[0] } @ARGV or die "$ARGV[0]: $!\n";`;

/** Whether the files of root in a tree appear as those of the user. `optional`: if its file system can do that. */
type Mapping = 'required' | 'optional' | 'none';

/** A file or folder that stays visible, at its own path. One that does not exist is left out. */
export interface VisibleTree {
  readonly path: string;
  readonly mapping: Mapping;
}

/**
 * JAIL-1: returns the start of a command line with which root runs a program as the user `uid` of the host. The program
 * is the root of a user namespace, and sees only `trees`. On disk their owners stay as they are (decision 0146).
 */
export function unprivilegedStart(perl: string, uid: number, trees: readonly VisibleTree[]): readonly string[] {
  const calls = callsByArchitecture[process.arch];
  if (calls === undefined) throw new Error(`the architecture ${process.arch} is not supported`);

  const numbers = Object.entries({ ...calls, ...commonCalls }).map(([name, number]) => `${name} => ${number}`);
  const pairs = outermost(trees).flatMap(({ mapping, path }) => [mapping, path]);

  return [perl, '-e', `my %calls = (${numbers.join(', ')});${script}`, String(uid), ...pairs, '--'];
}

/**
 * Returns the trees that no other one shows, parents first. An application can replace a folder within its own by a
 * link, so root must not open those.
 */
function outermost(trees: readonly VisibleTree[]): readonly VisibleTree[] {
  const chosen: VisibleTree[] = [];

  for (const tree of trees.toSorted((a, b) => a.path.length - b.path.length)) {
    const parents = chosen.filter(({ path }) => `${tree.path}/`.startsWith(`${path}/`));
    const isShown = parents.some(({ mapping }) => mapping !== 'none' || tree.mapping === 'none');
    if (!isShown) chosen.push(tree);
  }

  return chosen;
}
