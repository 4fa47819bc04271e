/** It stands for the version of PostgreSQL that a distribution has. */
export const defaultPostgres = 'postgresql';

/** The packages that a machine gets, by their use. */
const packagesByUse = {
  downloads: ['ca-certificates', 'curl'],
  node: ['libatomic1'],
  jails: ['bubblewrap', 'nftables'],
  containers: ['skopeo', 'umoci', 'buildah', 'runc', 'slirp4netns', 'catatonit', 'iproute2'],
  volumes: ['e2fsprogs', 'mount'],
  databases: [defaultPostgres],
  backups: ['restic'],
  repositories: ['git', 'openssh-client'],
};

export const debianPackages: readonly string[] = Object.values(packagesByUse).flat();

/** Other packages bring these programs too, and conflict with Debian's: Docker's has `runc`. */
export const programPackages: readonly string[] = [
  'runc',
  'skopeo',
  'umoci',
  'buildah',
  'slirp4netns',
  'catatonit',
  'restic',
];
