/** SITE-1: the files of a project that no release packs, and those that no static site serves. */

/** Larger files are not searched for credentials. */
const credentialBytesMax = 65_536;

/** The first words of a recovery file. */
export const recoveryFormat = 'selfman recovery 1';

/** The names at the top level of a policy. */
const policyGroup =
  /^(goals|guardrails|loops|scrub|domain|sleep|commands|proxies|dns|maintenance|updates|backups?|alerts?)$/;

export type Credential = 'a recovery file' | 'a policy with credentials' | 'a private key' | 'a file of services';

/** A copy that an editor or a person has left beside a file. */
const copyEnd = /(~|\.(bak|backup|old|orig|save|swp|tmp|\d+))+$/;

/** Pages and their parts. Documentation and libraries in them show examples of keys and policies. */
const asset = /\.(html?|md|[cm]?[jt]sx?|css|map|svg|png|jpe?g|gif|webp|avif|ico|woff2?|ttf|mp[34]|webm|wasm)$/;

/** Scripts that a web server runs in place of sending them. */
const serverPage = /\.(php\d?|phtml|aspx?|ashx|jspx?|cfm|cgi)$/;

const meantForServer = [
  serverPage,
  /^(.+[.-])?(dockerfile|containerfile)([.-](?!txt$|pdf$)\w+)?$/,
  /^(docker-)?compose([.-].+)?\.ya?ml$/,
  /^selfman([.-].+)?\.ya?ml$/,
  /^(procfile|caddyfile|nginx\.conf|httpd\.conf|web\.config|htpasswd)$/,
  /^env\.(production|prod|staging|development|dev|local)$|key.*\.der$/,
  /\.(env|p12|pfx|jks|keystore|kdbx|tfstate|tfvars)$/,
];

/** Within a project these are its sources, settings and data. In a folder of pages they are downloads. */
const ofProject = /\.(py|rb|pl|go|inc|sql(\.gz)?|dump|sqlite3?|db|log|conf|ini|key)$/;

/** The lists of packages at the top of a project. */
const manifest =
  /^(package(-lock)?\.json|composer\.(json|lock)|yarn\.lock|pnpm-lock\.yaml|requirements\.txt|Gemfile.*)$/;

/** The usual entry points of programs that render a page, in the folder of a project. */
const serverProgram = /^(app|main|server|wsgi|manage)\.(py|rb|go)$|^config\.ru$/;

const privateKey = /-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----[\s\S]{0,400}?[A-Za-z0-9+/]{40}|^PuTTY-User-Key-File-/;
const recoveryFile = new RegExp(`format\\W+${recoveryFormat.replaceAll(' ', '\\s')}`);

/** Notes may show the form of a recovery file, so only a whole password counts there. */
const notes = /\.md$/;
const recoveryPassword = /password\W+[\da-f]{32}/;

/** A Compose file or an application file, whose variables are often passwords. */
const fileOfServices = /^services *:[\s\S]*\b(image|build|command|static) *:/m;

/** A setting of a policy whose value is a URL, which is often the password of its service. */
const secretSetting = /^[\w\s.{#]*:.*\w:\/\/./m;

/** Both paths are within the project. `site` is the served folder, or `.` for all of it. */
export function isMeantForServer(path: string, site: string): boolean {
  const name = plainNameOf(path);
  if (asset.test(name)) return false;

  const isAmongPages = site !== '.' && path.startsWith(`${site}/`);
  const isOfProject = manifest.test(path) || (ofProject.test(name) && !isAmongPages);
  return isOfProject || meantForServer.some((pattern) => pattern.test(name));
}

/** Whether a file shows that its project needs more than a static site. */
export function isServerScript(path: string): boolean {
  return serverPage.test(path.toLowerCase()) || serverProgram.test(path);
}

export function mayHaveCredential(path: string, bytes: number): boolean {
  const name = path.toLowerCase();

  return bytes <= credentialBytesMax && (!asset.test(name) || notes.test(name));
}

/** `latin1`: the bytes of a file, one for each character. Dropping the zeros also decodes UTF-16. */
export function credentialIn(path: string, latin1: string): Credential | undefined {
  const text = latin1.replaceAll('\0', '').replace(/^[\xbb\xbf\xef\xfe\xff]+/, '');

  const isRecovery = recoveryFile.test(text.replaceAll('\xc2\xa0', ' '));
  if (notes.test(path.toLowerCase())) return isRecovery && recoveryPassword.test(text) ? 'a recovery file' : undefined;
  if (isRecovery) return 'a recovery file';
  if (privateKey.test(text)) return 'a private key';
  if (isPolicy(path, text) && secretSetting.test(text)) return 'a policy with credentials';

  return /\.ya?ml$/.test(plainNameOf(path)) && fileOfServices.test(text) ? 'a file of services' : undefined;
}

/** The settings of a program may have a block `backup` or `alerts` too, but among others. */
function isPolicy(path: string, text: string): boolean {
  const groups = [...text.matchAll(/^([\w-]+)[\w.-]* *:/gm)].map(([, name]) => name!);
  const hasSecretGroup = groups.some((name) => /^(backups?|alerts?|dns)$/.test(name));

  return hasSecretGroup && (plainNameOf(path).includes('policy') || groups.every((name) => policyGroup.test(name)));
}

function plainNameOf(path: string): string {
  return path
    .slice(path.lastIndexOf('/') + 1)
    .toLowerCase()
    .replace(copyEnd, '');
}
