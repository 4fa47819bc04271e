const databasePorts = [
  1433, 1521, 2181, 2379, 3306, 5432, 5984, 6379, 6432, 7687, 9042, 9200, 9300, 11211, 26257, 27017,
];
/** Mail, remote logins, brokers, games, and HTTP within TLS. */
const otherProtocolPorts = [
  21, 22, 23, 25, 53, 110, 139, 143, 389, 443, 445, 465, 514, 554, 587, 636, 853, 993, 995, 1025, 1883, 1935, 2022,
  2222, 3389, 4222, 5044, 5222, 5671, 5672, 5900, 6667, 6881, 8443, 8883, 9092, 9093, 9418, 9443, 22000, 25565, 29092,
  50051, 61616,
];
/** The debugger ports of Java and Node. They run any code without a login. */
const debuggerPorts = [5005, 9229, 9230];
const httpsPorts = [443, 8443, 9443];
const usualHttpPorts = [80, 8080, 3000, 8000, 5000];

export function isUsualHttpPort(port: number | undefined): boolean {
  return port !== undefined && usualHttpPorts.includes(port);
}

export function isHttpsPort(port: number): boolean {
  return httpsPorts.includes(port);
}

export function isDatabasePort(port: number): boolean {
  return databasePorts.includes(port);
}

export function isDebuggerPort(port: number): boolean {
  return debuggerPorts.includes(port);
}

/** Returns the port that most likely speaks HTTP; undefined if all are known for other protocols. */
export function httpPortAmong(ports: readonly number[]): number | undefined {
  // Beside MQTT, 9001 carries the same protocol in WebSockets.
  const isOther = (port: number): boolean =>
    isDatabasePort(port) ||
    isDebuggerPort(port) ||
    otherProtocolPorts.includes(port) ||
    (port === 9001 && ports.includes(1883));

  return usualHttpPorts.find((port) => ports.includes(port)) ?? ports.find((port) => !isOther(port));
}
