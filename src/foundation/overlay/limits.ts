/** Time between two updates of a node's partners for gossip. An update sends no message. */
export const sampleEveryMs = 500;
