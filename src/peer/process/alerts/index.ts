/** The delivery of alerts. */

export { AlertController, type AlertHost } from './alertController.ts';
export { sendNotice } from './notices.ts';
export { sendTestAlerts } from './testAlerts.ts';
