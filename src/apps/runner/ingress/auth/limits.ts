/** The longest `Authorization` header that is checked. The time of apr1 grows with the password. */
export const authorizationLengthMax = 1_024;
/** The different invalid logins of one client at one application, in one period. Those under way count too. */
export const guessesMax = 10;
export const guessPeriodMs = 60_000;
/** The clients whose invalid logins are counted. */
export const guessersMax = 10_000;
/** The valid logins that an ingress remembers, and as many invalid ones. */
export const verdictsMax = 10_000;
/** The checks that wait for the thread with the hash functions. */
export const pendingHashesMax = 32;
/** That thread ends after this time without work. */
export const hashThreadIdleMs = 60_000;
