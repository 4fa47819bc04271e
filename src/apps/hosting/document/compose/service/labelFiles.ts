import { readEnvFile } from '../model/envFile.ts';
import { fileOf } from '../model/localFiles.ts';
import type { Setting } from '../model/setting.ts';
import { itemsOf } from '../model/values.ts';
import type { Draft } from './draft.ts';

/** GUARD-1: a label guards a service also from a `label_file`, which has the syntax of an `env_file`. */
export function readLabelFiles(list: Setting, { project, fileLabels, variables }: Draft): void {
  for (const entry of itemsOf(list)) readEnvFile(fileOf(entry, project), fileLabels, variables);
}
