/** The packages that a machine gets, by their use. */
const packagesByUse = {
  downloads: ['ca-certificates', 'curl'],
  jails: ['bubblewrap', 'nftables'],
  containers: ['skopeo', 'umoci', 'buildah', 'runc', 'slirp4netns', 'catatonit', 'iproute2'],
  volumes: ['e2fsprogs', 'mount'],
  databases: ['postgresql'],
  backups: ['restic'],
};

export const debianPackages: readonly string[] = Object.values(packagesByUse).flat();
