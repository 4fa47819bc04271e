export class Disk {
  readonly folder: string;
  constructor(folder: string, isMounted: boolean, imageBytes?: number);
  fill(): void;
  relieve(): void;
  wipe(): void;
  remove(): void;
}
