/** Whether a path stays in the folder of the application. */
export function isWithin(path: string): boolean {
  return !path.startsWith('/') && !path.split('/').includes('..');
}

/** Whether a relative path is a folder itself, or lies in it. The folder `.` has all paths. */
export function isBelow(path: string, folder: string): boolean {
  return folder === '.' || `${path}/`.startsWith(`${folder}/`);
}
