"""An HTTP server. A write responds with the address of its machine."""
import json
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import outside


def serve(program, reads, writes):
    class Handler(BaseHTTPRequestHandler):
        protocol_version = 'HTTP/1.1'
        wbufsize = -1

        def do_GET(self):
            self.respond(reads.get(self.path, lambda: 'ok'))

        def do_POST(self):
            self.respond(self.write)

        def write(self):
            name = self.rfile.read(int(self.headers['content-length'])).decode()
            if f'{program} fails' in outside.defects:
                raise RuntimeError(f'{program} has a defect')

            writes[self.path](name)

            return outside.address

        def respond(self, handle):
            try:
                body = json.dumps(handle()).encode()
                self.send_response_only(200)
            except Exception as error:
                body = repr(error).encode()
                self.send_response_only(500)

            self.send_header('content-length', len(body))
            self.end_headers()
            self.wfile.write(body)

    outside.watch_defects(program)

    ThreadingHTTPServer.request_queue_size = 100
    ThreadingHTTPServer((os.environ['HOST'], int(os.environ['PORT'])), Handler).serve_forever()
