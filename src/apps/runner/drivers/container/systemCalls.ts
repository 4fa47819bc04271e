/** The calls that Docker's default profile withholds, as far as a user namespace does not refuse them anyway. */
const refused = [
  ...['add_key', 'keyctl', 'request_key', 'bpf', 'perf_event_open', 'userfaultfd', 'syslog', 'kcmp', 'uselib'],
  ...['io_uring_enter', 'io_uring_register', 'io_uring_setup', 'open_by_handle_at', 'fanotify_init', 'quotactl'],
  ...['mount', 'umount2', 'pivot_root', 'fsopen', 'fsmount', 'fsconfig', 'fspick', 'move_mount', 'open_tree'],
  ...['mount_setattr', 'setns', 'unshare', 'move_pages', 'migrate_pages'],
];
const newUserNamespace = 0x1000_0000;
/** `AF_ALG`, and `AF_VSOCK`, which knows no network namespaces. */
const refusedSocketFamilies = [38, 40];
const intBits = 0xffff_ffff;
const notImplemented = 38;

const refusal = { action: 'SCMP_ACT_ERRNO' } as const;

function firstArgumentHas(mask: number, value: number) {
  return [{ index: 0, op: 'SCMP_CMP_MASKED_EQ', value: mask, valueTwo: value }];
}

/** The seccomp filter of all containers, in the format of the OCI runtime specification. */
export const systemCallFilter = {
  defaultAction: 'SCMP_ACT_ALLOW',
  architectures: process.arch === 'x64' ? ['SCMP_ARCH_X86_64', 'SCMP_ARCH_X86'] : [],
  syscalls: [
    { ...refusal, names: refused },
    { ...refusal, names: ['clone'], args: firstArgumentHas(newUserNamespace, newUserNamespace) },
    // A filter cannot read its flags. Libraries fall back on `clone` after this error.
    { ...refusal, names: ['clone3'], errnoRet: notImplemented },
    ...refusedSocketFamilies.map((family) => ({
      ...refusal,
      names: ['socket'],
      args: firstArgumentHas(intBits, family),
    })),
  ],
};

/** For a program whose files the peer reads with its own rights: it can create no symbolic link and no pipe. */
export const plainFilesFilter = {
  ...systemCallFilter,
  syscalls: [...systemCallFilter.syscalls, { ...refusal, names: ['symlink', 'symlinkat', 'mknod', 'mknodat'] }],
};
