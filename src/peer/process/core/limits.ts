/** How long a query waits for the instances of an application, and how often it looks for their responses. */
export const inspectionMsMax = 2_000;
export const inspectionPollMs = 40;
/** How long a list of all applications waits for the records of programs without a deployment. */
export const localStoreMsMax = 1_000;
/** A page of the names of callable components, and the bytes after which it reads no further record. */
export const namesShown = 50;
export const namesShownMax = 1_000;
export const namePageBytesMax = 8 * 1024 * 1024;
/** The report of a callable component: its timers or attributes, and the characters of each and of its state. */
export const recordEntriesShownMax = 100;
export const shownValueLengthMax = 1_000;
export const shownStateLengthMax = 256 * 1024;
/** The time within which a peer hears of the cell with the records of the system. */
export const recordCellMsMax = 10_000;
/** Maximum number of addresses in an invitation. */
export const contactsMax = 3;
/** The public addresses of a peer: those of its option, and those of its interfaces. */
export const ownAddressesMax = 16;
/** The time in which another peer tells its public addresses for a token. */
export const addressQueryMsMax = 2_000;
/** The interfaces of the machine are listed again after this time. */
export const interfacesAgeMsMax = 10_000;
/** How long an invitation works. */
export const invitationMs = 86_400_000;
/** Maximum length of the names of peers, zones and hosts. */
export const namesLengthMax = 64;
/** How long a call to leave waits until the peer has moved its data. */
export const leaveMsMax = 60_000;
/** Minimum of the option `splitBytes`. */
export const splitBytesMin = 1024 * 1024;
/** Minimum of the option `scrubHours`: a few seconds, for demonstrations. */
export const scrubHoursMin = 0.001;
/** Timeout for splitting a cell. */
export const splitMsMax = 10_000;
/** Timeout for merging two cells. The caller can repeat the request. */
export const mergeMsMax = 30_000;
/** Timeout for moving a member, transferring leadership, or storing a replication factor in all cells of a prefix. */
export const arrangeMsMax = 15_000;
/** Timeout for reading the policy: for a request, and after the start, to see whether it overrides options. */
export const policyMsMax = 2_000;
/** A deployment waits this long for the policy, which outlasts a change of leader. */
export const appSetupMsMax = 10_000;
export const policyCheckMsMax = 5_000;
/** Timeout for pinning a snapshot of a cell, and the maximum number of rows in one page of a backup. */
export const pinMsMax = 15_000;
export const backupRowsMax = 4_096;
/** Maximum number of elements of a collection in one record of a backup. */
export const backupElementsMax = 1_000;
/** Maximum size of records of the system that are restored at once: a piece of a backup with the longest value. */
export const recordsBytesMax = 9 * 1024 * 1024;
/** How often a peer checks whether a regular backup is due, and how long its stop waits until an unfinished one is removed. */
export const backupCheckMs = 10_000;
export const backupStopMsMax = 1_000;
/** A peer that writes a regular backup rests after it has worked for this long, and for how long. */
export const backupWorkMs = 5;
export const backupRestMs = 15;
/** An unfinished backup that has not grown for this long was left by a peer that ended. Its pins have expired too. */
export const backupPartMs = 90_000;
/** How long the backup folder may take to answer. */
export const backupProbeMsMax = 20_000;
/** How often a starting peer checks which other peers it waits for. */
export const expectationMs = 5_000;
/** Time after which a peer that is dead or has left is hidden in the status, on the page and in the metrics. */
export const absentShownMs = 3_600_000;
/** Timeout for the goodbye of a peer without data that stops. */
export const goodbyeMsMax = 1_000;
/** Timeout for the state of this peer in a status report. */
export const reportMsMax = 2_000;
/** A status report is cached for this multiple of the time that it took to make, and at most for this time. */
export const reportHeldTimes = 20;
export const reportHeldMsMax = 1_000;
/** Maximum number of HTTP connections, of which each watch uses one. Timeout for the headers of a request. */
export const httpConnectionsMax = 4_096;
export const httpHeadersMs = 10_000;
/** Maximum size of the headers of a request. The resume token of a watch has some hundred bytes for each cell. */
export const httpHeaderBytesMax = 1024 * 1024;
/** How often a watch without changes gets a new resume token. Proxies close connections that are silent for minutes. */
export const watchQuietMs = 15_000;
/** Timeout of the check whether a contact that does not answer is a Redis port. */
export const redisPortMs = 1_000;
/**
 * How long the response to a new watch is delayed until the watch has begun, and the pause before a failed begin is
 * retried.
 */
export const watchBeginMs = 1_000;
export const watchAgainMs = 500;
/** Idle time after which TCP keep-alive probes a connection. */
export const httpAliveMs = 60_000;
/** How long unfinished responses may take when the HTTP server closes. */
export const httpGraceMs = 1_000;
/** Maximum number of peer threads in one process. With the default ports their port ranges do not overlap. */
export const seatsMax = 8;
/**
 * Distance between the ports of two peer threads. It leaves room for as many processes with consecutive ports on one
 * machine.
 */
export const seatPortStep = 100;
/** Time after which the thread of a peer that does not stop is terminated. */
export const seatStopMsMax = 10_000;
/** How long a stopping peer waits for leadership transfers. */
export const standDownMsMax = 1_000;
/** How long it keeps running after that, to redirect commands from peers that do not know the new leader yet. */
export const redirectMs = 100;
/** How long a stopping peer waits for its pending writes, and how often it checks them. */
export const handOnMsMax = 2_000;
export const handOnPollMs = 5;
/** Number of decisions in one response: by default and at most. */
export const decisionsShown = 20;
export const decisionsShownMax = 10_000;
/** Decisions that are read at once, and in total, to find those about one cell or peer. */
export const decisionsPageMax = 500;
export const decisionsReadMax = 10_000;
/** How often a peer reads the records of the users. */
export const userRefreshMs = 2_000;
/** Hexadecimal digits of the signature in the id of an operation. */
export const signatureDigits = 24;
/** Maximum size of a key and certificate that an operator sends. */
export const authorityBytesMax = 65_536;
/** How often a peer reads which peers belong to its system. */
export const peerRefreshMs = 1_000;
/** Entries of the audit trail that the system keeps, and that a peer holds until they are written. */
export const auditEntriesMax = 10_000;
export const auditWaitingMax = 1_000;
/** How often they are written. */
export const auditEveryMs = 1_000;
/** The period in which a peer only counts repeated connections and failed logins, and how many such logins it names. */
export const auditPeriodMs = 3_600_000;
export const auditedLoginsMax = 4;
/** The different refusals of one user that a peer names in that period. */
export const auditedRefusalsMax = 10;
/** A request that has run this long gets its entry before its outcome is known. */
export const auditOpenMs = 250;
/** The audit trail cuts each text of an entry to this length. */
export const auditTextLengthMax = 1_000;

// Applications.
/** How often a peer that has just started tries to read the deploy key. */
export const deployKeyRetryMs = 1_000;
/** The first start of a peer waits this long for the deploy key. */
export const deployKeyMsMax = 5_000;
/** The runner is started again after this time. */
export const runnerRestartMs = 1_000;
/** The pause between two parts of the archive of a release. */
export const filesPauseMs = 20;
/** Logs are searched for their last lines in pieces of this size, from their end. */
export const logPieceBytes = 65_536;
/** Files of a release that could not be fetched are fetched again after this time. */
export const filesAgainMs = 5_000;
/** The interval of heartbeats in the response to a build or a command. */
export const heartbeatMs = 15_000;
/** How often a peer reads the certificates of applications, and how often until it has done so once. */
export const certificateRefreshMs = 5_000;
export const certificateRetryMs = 250;
/** A domain whose order has failed is ordered again after this time, doubled with each failure up to the second one. */
export const acmeRetryFirstMs = 300_000;
export const acmeRetryMsMax = 86_400_000;
/** Orders at the same time, and the timeouts of an order and of one of its requests. */
export const acmeOrdersMax = 8;
export const acmeOrderMsMax = 180_000;
export const acmeRequestMsMax = 30_000;
/** How often the state of an order is polled, at first and at last. */
export const acmePollMs = 1_000;
export const acmePollMsMax = 15_000;
/** Maximum length of the stored reason of a failed order. */
export const problemLengthMax = 500;
/** After this time all peers know the response to a challenge. It is kept for the second time. */
export const challengeSpreadMs = 7_000;
export const challengeKeptMs = 600_000;
/** Maximum size of a certificate with its key, of the secrets in one request, and of one piece of a command's input. */
export const certificateBytesMax = 256 * 1024;
export const secretsBytesMax = 1024 * 1024;
export const inputBytesMax = 1024 * 1024;
/** The pieces of input that wait for one command. */
export const unreadInputsMax = 4;
/** All input of a command with a terminal. From version 2.39 on, `script` keeps what is unread without a limit. */
export const terminalInputBytesMax = 64 * 1024 * 1024;

/** The egress budget for video, in megabits per second. */
export const videoMbpsDefault = 500;
/** The pause before the video process is started again, and how long a request for its counters may take. */
export const videoRestartMs = 500;
export const videoCountersMsMax = 1_000;
/** The size of a request that publishes a stream. */
export const publishBytesMax = 4 * 1024 * 1024;
export const sourceUrlLengthMax = 16 * 1024;
/** The length of a stream's title, and of the label of its captions. */
export const titleLengthMax = 200;
/** The languages of a stream's captions, and their total size in its record. */
export const captionLanguagesMax = 16;
export const packedCaptionBytesMax = 256 * 1024;
export const siteRangesMax = 256;
/** The longest life of a link to a private stream. */
export const linkDaysMax = 366;
/** Uploaded video files: their size, their number on a peer, and the time after which an unused one is deleted. */
export const uploadBytesMax = 64 * 1024 ** 3;
export const uploadsMax = 4;
export const uploadIdleMs = 60_000;
/** The interval at which an operation checks a condition that it waits for. */
export const conditionPollMs = 100;
/** How long an operation waits for the feature level, and for a live stream to begin. */
export const levelMsMax = 8_000;
export const publishMsMax = 60_000;
/** The lowest rate at which publishing expects peers to copy a file. */
export const copyBytesPerSecondMin = 512 * 1024;
/** How long a peer that stops waits until other peers have taken over its databases and folders. */
export const handOverDataMsMax = 30_000;
/** The state of a runner's copies does not count after it has not replied for this long. */
export const runnerSilentMsMax = 3_000;
/** How often a report that a client watches is made again. */
export const reportPollMs = 3_000;
/** How long `GET /network` waits for the links of another peer. Commands wait 3 s for a response. */
export const linksMsMax = 2_000;
/** An idle stream to the HTTP interface of another peer is closed before that peer closes it, after 5 s. */
export const peerHttpIdleMs = 3_000;
/** How long the first deploy of a database waits for a peer that has PostgreSQL. */
export const surveyMsMax = 300_000;
/** Uploaded archives wait this long for their deployments. */
export const imageUploadKeptMs = 3 * 3_600_000;
/** How long `tv end` waits for the recording. The peers continue after that. */
export const endMsMax = 180_000;
/** The additional time that a new file waits for the peers that it needs for its copies. */
export const lateVideoPeerMsMax = 20_000;

/** How often a peer without TLS reads the record of the peer key, and how long a connection waits for such a read. */
export const peerKeyPollMs = 5_000;
export const peerKeyReadMsMax = 1_500;
/** How long the first application on a machine waits until all peers within reach demand the key. */
export const announcementMsMax = 15_000;
/** The addresses whose requests for the key a peer handles at once, and the silence that shows a stalled host. */
export const keyRequestersMax = 64;
export const stalledHostMs = 4_000;
/** The peers that this record names before it drops stopped ones, and the IP addresses of each. */
export const appHostsMax = 500;
export const hostAddressesMax = 256;
/** The pause before a peer tries again to enter its addresses there. Its instances wait meanwhile. */
export const clearanceRetryMs = 1_000;
/** How far an authority may date a certificate back. */
export const backdatedMsMax = 2 * 3_600_000;
/** The Redis stores of applications that a listing finds in one Redis database. */
export const listedStoresMax = 10_000;

/** How often the manager looks for archives without a release, and how many of their parts it lists at once. */
export const orphanSweepMs = 3_600_000;
export const orphanPageRows = 1_000;
/** The time in which a container must end for its conversion, beyond its own grace period. */
export const conversionStopMsMax = 120_000;
/** A conversion is undone after its folder had no peer for this long, so that its application can start again. */
export const conversionBreakMsMax = 180_000;
/** How long the copy of an application waits until one of its databases exists. */
export const newDatabaseMsMax = 180_000;
/** How long the request of a change waits for another operation. The CLI gives up a request after 40 s. */
export const changeWaitMsMax = 30_000;
/** Timeout for the body of an HTTP request. */
export const httpBodyMsMax = 300_000;
/** The tokens of a system, the applications of one, and its longest life: five years. */
export const tokensMax = 1_000;
export const tokenAppsMax = 100;
export const tokenSecondsMax = 5 * 366 * 86_400;
/** How often a response that lasts checks its token. */
export const tokenRecheckMs = 1_000;
/** Connections to the HTTP interface through the ingress: in all, and from one address. */
export const publicConnectionsMax = 1_000;
export const publicShareMax = 200;
/** An address with this many failed logins is refused for the rest of the window. So many addresses are counted. */
export const publicFailuresMax = 10;
export const loginWindowMs = 60_000;
export const publicAddressesMax = 10_000;
/** Maximum number of columns and of rows of a terminal. */
export const terminalSideMax = 9_999;
/** The audit trail cuts the value of a parameter to this length. */
export const auditedLengthMax = 200;
/** How often the manager looks for expired previews. */
export const previewSweepMs = 5_000;
/** The domains that a preview remembers, in order to remove their certificates. */
export const previewDomainsMax = 1_000;
/** The applications whose next timer is remembered, and the pause after a failure to read one. */
export const timerReadingsMax = 1_000;
export const timerRetryMs = 2_000;

/** A peer renews the record of an operator's command or connection this often. It expires after the second time. */
export const sessionRenewalMs = 10_000;
export const sessionKeptMs = 60_000;
/** The files of a preview go this long after its end, when its last requests are logged. */
export const previewFilesMs = 5_000;
