import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { drizzle } from 'drizzle-orm/node-postgres';
import { notes } from './schema.js';

const db = drizzle(process.env.DATABASE_URL);
// Without a listener, `pg` ends the program when an idle connection breaks.
db.$client.on('error', (error) => console.error(error.message));

async function handle(request) {
  if (request.url !== '/notes') return 'ok';
  if (request.method === 'POST')
    return db
      .insert(notes)
      .values({ text: await text(request) })
      .returning();
  return (await db.select().from(notes)).map((note) => note.text);
}

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify(await handle(request)));
  } catch (error) {
    console.error(error);
    response.writeHead(500).end();
  }
}).listen(process.env.PORT);
