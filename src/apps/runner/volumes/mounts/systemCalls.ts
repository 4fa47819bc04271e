/** Node has neither of these calls, so Perl makes them. It needs their numbers. */
const numbers: Partial<Record<NodeJS.Architecture, { readonly prctl: number; readonly syncfs: number }>> = {
  x64: { prctl: 157, syncfs: 306 },
  arm64: { prctl: 167, syncfs: 267 },
  riscv64: { prctl: 167, syncfs: 267 },
};

const own = numbers[process.arch];
const setIoFlusher = 57;

export const isKnownArchitecture = own !== undefined;

/** Runs its arguments so that the kernel never makes them wait for a file system to free memory. It needs `CAP_SYS_RESOURCE`, and goes on without. */
export const asIoFlusher = `syscall(${own?.prctl}, ${setIoFlusher}, 1, 0, 0, 0); exec { $ARGV[0] } @ARGV`;

/** Syncs the file system of a folder with pauses of some seconds, and once more at the end of its input. */
export const syncUntilEnd = `
my ($path, $seconds) = @ARGV;
open(my $folder, '<', $path) or die "$!\\n";
vec(my $input, 0, 1) = 1;
my $isOver;
until ($isOver) {
  $isOver = select(my $ready = $input, undef, undef, $seconds) > 0;
  syscall(${own?.syncfs}, fileno $folder) == 0 or die "its files cannot be synced: $!\\n";
}`;
