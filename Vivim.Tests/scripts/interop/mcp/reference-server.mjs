// usage: node reference-server.mjs PORT
// Runs MCP's reference server over streamable HTTP. By itself it listens on every address, and one of its tools shows the environment.
import { Server } from 'node:net'

const listen = Server.prototype.listen
Server.prototype.listen = function (port, onListening) {
  return listen.call(this, port, '127.0.0.1', onListening)
}
process.env = { PORT: process.argv[2] }
await import('@modelcontextprotocol/server-everything/dist/transports/streamableHttp.js')
