import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../../foundation/base/index.ts';

/** Entries of `/etc`, on Debian, Fedora and Alpine. Many have a version in their names. */
const settingsPattern =
  /^(php(\d*|\.d|\.ini)|java(-\d.*)?|\.java|(python|pypy|ruby|lua)[\d.]*|perl|R|mono|dotnet|groovy|tcltk|octave\.conf|ImageMagick-\d+)$/;
const librarySettings = [
  ...['maven/m2.conf', 'maven/logging', 'timezone', 'locale.alias', 'debian_version', 'ld.so.conf', 'ld.so.conf.d'],
  ...['magic', 'odbcinst.ini', 'matplotlibrc', 'ghostscript', 'papersize', 'texmf', 'xml'],
];
/** They may contain the token of a registry. */
const registrySettings = ['pip.conf', 'gemrc', 'maven/settings.xml'];

/** Packages and generated files of languages outside of `/usr`. */
export const languageFolders = ['/var/lib/gems', '/var/lib/ghostscript', '/var/lib/texmf'];
/** PHP's settings name these. Each jail gets empty ones. */
export const sessionFolders = ['/var/lib/php/sessions', '/var/lib/php/session'];

/** Returns the paths of the settings without which installed languages lack modules, or do not start. */
export function languageSettingsIn(etc: string, isBuilding: boolean): readonly string[] {
  const entries = attempt(() => readdirSync(etc)) ?? [];
  const found = entries.filter((name) => settingsPattern.test(name));

  return [...found, ...librarySettings, ...(isBuilding ? registrySettings : [])].map((name) => join(etc, name));
}
