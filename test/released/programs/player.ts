// Prints: function function false 0
import { createSwarm, type SwarmStats } from 'selfman/player';

const swarm = createSwarm('http://127.0.0.1:8080/.tv/talk', { sharing: false });
const stats: SwarmStats = swarm.stats;
console.log(typeof swarm.config.fLoader, typeof swarm.config.pLoader, swarm.sharing, stats.originBytes);
