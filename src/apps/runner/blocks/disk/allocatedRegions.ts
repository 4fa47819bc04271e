import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { geometry, regionListBytesMax } from '../limits.ts';

const seekData = 3;

/** Node cannot seek. ENXIO says that no data follows. */
const program = `my ($path, $bytes) = @ARGV;
open(my $file, '<', $path) or die "$!\\n";
for (my $region = 0; my $offset = sysseek($file, $region * $bytes, ${seekData}); $region++) {
  $region = int($offset / $bytes);
  print "$region\\n";
}
$!{ENXIO} or die "$!\\n";`;

/** Returns the regions of an image that are not holes. It reads none of them. */
export async function allocatedRegionsOf(path: string): Promise<readonly number[]> {
  const words = ['-e', program, path, String(geometry.regionBytes)];
  const { stdout } = await promisify(execFile)('perl', words, { maxBuffer: regionListBytesMax });

  return stdout.split('\n').filter(Boolean).map(Number);
}
