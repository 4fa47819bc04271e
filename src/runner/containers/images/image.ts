/** The fields of an OCI image configuration that containers use, and Docker's health check. Times are in nanoseconds. */
export interface ImageConfig {
  readonly User?: string | undefined;
  readonly Env?: readonly string[] | undefined;
  readonly Entrypoint?: readonly string[] | undefined;
  readonly Cmd?: readonly string[] | undefined;
  readonly WorkingDir?: string | undefined;
  readonly StopSignal?: string | undefined;
  readonly Healthcheck?:
    | {
        readonly Test?: readonly string[] | undefined;
        readonly Interval?: number | undefined;
        readonly Timeout?: number | undefined;
        readonly StartPeriod?: number | undefined;
        readonly Retries?: number | undefined;
      }
    | undefined;
}

export interface UnpackedImage {
  /** The folder with its files. They belong to the users of containers, and never change. */
  readonly rootfs: string;
  readonly config: ImageConfig;
}
