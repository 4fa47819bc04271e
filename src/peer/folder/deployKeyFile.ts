/** The file with the deploy key, for commands on the machine of a peer. */
export const deployKeyFile = 'deploy.key';
