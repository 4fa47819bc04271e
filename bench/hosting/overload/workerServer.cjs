// A server with few workers, as PHP and Python have. A request holds one from its head to the end of its response.
const workers = 4;
const large = Buffer.alloc(16 * 1024 * 1024);
const waiting = new Set();
let busy = 0;

function startNext() {
  const [response] = waiting;
  if (response === undefined || busy === workers) return;

  waiting.delete(response);
  busy++;
  response.once('close', () => {
    busy--;
    startNext();
  });

  const body = response.req.url === '/large' ? large : 'ok';
  response.req.resume().once('end', () => setTimeout(() => response.end(body), 10 + 40 * Math.random()));
}

require('node:http')
  .createServer((_request, response) => {
    waiting.add(response);
    response.once('close', () => waiting.delete(response));
    startNext();
  })
  .listen(process.env.PORT, process.env.HOST);
