/** The prefix of the folders of builds. They remain if the peer ends during a build. */
export const buildName = 'build-';
