/** The build puts the library itself in the place of this module, so that an upgrade downloads nothing. */
export { default as MailComposer } from 'nodemailer/lib/mail-composer';
export { default as SmtpConnection } from 'nodemailer/lib/smtp-connection';
