import { posix } from 'node:path';
import { mountTargetSchema } from '../../containers/containerSchema.ts';
import { type Findings, refuse } from '../model/findings.ts';
import { checkKeys } from '../model/keys.ts';
import { at, type Setting } from '../model/setting.ts';
import { checked, flagOf, invalid, textOf } from '../model/values.ts';

/** An entry of `volumes`, from either syntax. */
export interface VolumeEntry {
  readonly setting: Setting;
  readonly type: string;
  /** Empty for an anonymous volume. */
  readonly source: string;
  readonly target: string;
  readonly isReadOnly: boolean;
  readonly skipsImage: boolean;
}

const optionPattern = /^(|r[ow]|[zZ]|nocopy|cached|delegated|consistent|r?private)$/;
const ownMounts = 'each container has its own mounts';

export function targetOf(setting: Setting, path: string): string {
  const target = posix.join('/', path).replace(/\/$/, '');
  return checked(setting, mountTargetSchema, target, 'Mount it at a path such as /data, outside of /proc and /sys.');
}

export function volumeEntryOf(setting: Setting, findings: Findings): VolumeEntry {
  return setting.entries === undefined ? shortEntryOf(setting) : longEntryOf(setting, findings);
}

function shortEntryOf(setting: Setting): VolumeEntry {
  const text = textOf(setting);
  if (/^[a-z]:(\\|\/.*:\/)/i.test(text)) invalid(setting, 'That is a path of the host. Use a named volume.');

  const parts = text.split(':');
  if (parts.length > 3 || parts.includes('')) invalid(setting, 'Write SOURCE:TARGET, or SOURCE:TARGET:ro.');

  const [source = '', target = '', modes = ''] = parts.length === 1 ? ['', text] : parts;
  const options = modes.split(',');
  const unknown = options.find((one) => !optionPattern.test(one));
  if (unknown !== undefined) refuse(setting, `The mount option ${unknown} is not supported. Use ro, rw or nocopy.`);

  return {
    setting,
    type: /^[./~]/.test(source) ? 'bind' : 'volume',
    source,
    target: targetOf(setting, target),
    isReadOnly: options.includes('ro'),
    skipsImage: options.includes('nocopy'),
  };
}

function longEntryOf(setting: Setting, findings: Findings): VolumeEntry {
  const ofCoolify = 'content mode is_directory isDirectory';
  checkKeys(setting, { honoured: `type source target read_only consistency bind volume tmpfs ${ofCoolify}` }, findings);
  checkKeys(
    at(setting, 'bind'),
    { honoured: 'create_host_path selinux recursive', refused: { [ownMounts]: 'propagation' } },
    findings,
  );
  checkKeys(
    at(setting, 'volume'),
    { honoured: 'nocopy', ignored: 'labels', refused: { 'a volume is mounted as a whole': 'subpath' } },
    findings,
  );
  checkKeys(at(setting, 'tmpfs'), { honoured: 'size mode' }, findings);

  const required = (key: string): string => textOf(at(setting, key) ?? invalid(setting, `Add ${key}.`));
  const type = required('type');
  const source = type === 'bind' || at(setting, 'source') ? required('source') : '';
  if (type === 'bind' && source === '') invalid(setting, 'Its source is empty. Name a path of the project.');

  return {
    setting,
    type,
    source,
    target: targetOf(setting, required('target')),
    isReadOnly: flagOf(at(setting, 'read_only')),
    skipsImage: flagOf(at(setting, 'volume', 'nocopy')),
  };
}
