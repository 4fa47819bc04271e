/** Certificates by ACME. */

export { CertificateController } from './certificateController.ts';
export { CertificateRecords } from './certificateRecords.ts';
