// A Socket.IO server that stores each message before it acknowledges it.
import { createServer } from 'node:http';
import { createClient } from 'redis';
import { Server } from 'socket.io';

const store = createClient({ url: process.env.STORE_URL, socket: { ca: Buffer.from(process.env.STORE_CA, 'base64') } });
store.on('error', (error) => console.error(error.message));
await store.connect();

const server = createServer((_, response) => response.end(process.env.GREETING));
new Server(server).on('connection', (socket) => {
  socket.on('message', (text, acknowledge) => {
    store.sAdd('messages', text).then(
      () => acknowledge(process.env.GREETING),
      () => acknowledge('failed'),
    );
  });
});
server.listen(process.env.PORT);
