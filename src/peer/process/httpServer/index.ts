/** The HTTP server, which routes requests to operations. */

export { type HttpServer, serveHttp } from './httpServer.ts';
export { ownNames } from './ownNames.ts';
