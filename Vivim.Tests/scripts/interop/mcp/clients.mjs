// MCP's official JavaScript clients against a node. Prints one JSON object with a result for each client.
// usage: clients.mjs FILE MARKER
// All connect and read, and then MARKER appears. Once it is removed, each reads, posts with an approval, and samples.
// FILE has the two configurations that `vivim mcp grant` prints, as { http, stdio }.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { Client as FirstClient } from '@modelcontextprotocol/sdk/client/index.js'
import { StreamableHTTPClientTransport as FirstTransport } from '@modelcontextprotocol/sdk/client/streamableHttp.js'
import { CreateMessageRequestSchema, ElicitRequestSchema } from '@modelcontextprotocol/sdk/types.js'

const [file, marker] = process.argv.slice(2)
const { http, stdio } = JSON.parse(readFileSync(file, 'utf8'))
const identity = { name: 'interop', version: '1.0.0' }
const capabilities = { sampling: {}, elicitation: {} }
const newest = { versionNegotiation: { mode: { pin: '2026-07-28' } } }
const overHttp = Transport => new Transport(new URL(http.url), { requestInit: { headers: http.headers } })

async function connect(name, client, transport, [elicitation, sampling] = ['elicitation/create', 'sampling/createMessage']) {
  const seen = { questions: [], samples: [] }
  client.setRequestHandler(elicitation, ({ params }) => {
    seen.questions.push(params.message)
    return { action: 'accept', content: { approve: true } }
  })
  client.setRequestHandler(sampling, ({ params }) => {
    seen.samples.push({ system: params.systemPrompt, data: params.messages[0].content.text })
    return { role: 'assistant', model: 'own-model', content: { type: 'text', text: 'All is quiet.' } }
  })
  await client.connect(transport)
  return { name, client, seen }
}

const connectAll = () => Promise.all([
  connect('default', new Client(identity, { capabilities }), overHttp(StreamableHTTPClientTransport)),
  connect('newest', new Client(identity, { capabilities, ...newest }), overHttp(StreamableHTTPClientTransport)),
  connect('first', new FirstClient(identity, { capabilities }), overHttp(FirstTransport), [ElicitRequestSchema, CreateMessageRequestSchema]),
  connect('stdio', new Client(identity, { capabilities }), new StdioClientTransport(stdio)),
  connect('stdio-newest', new Client(identity, { capabilities, ...newest }), new StdioClientTransport(stdio)),
])

async function talk({ name, client, seen }) {
  const { tools } = await client.listTools()
  const feed = await client.readResource({ uri: 'vivim://feed/home' })
  const prompt = await client.getPrompt({ name: 'catch_up' })
  const posted = await client.callTool({ name: 'create_post', arguments: { text: `Grüße 🌍 from ${name}` } })
  const summary = await client.callTool({ name: 'summarize', arguments: {} })
  await client.close()
  return [name, {
    ...seen,
    tools: tools.map(tool => tool.name),
    feed: JSON.parse(feed.contents[0].text),
    prompt: prompt.messages.map(message => message.content.type),
    posted: posted.structuredContent ?? posted.content,
    summary: summary.structuredContent ?? summary.content,
  }]
}

const clients = await connectAll()
await Promise.all(clients.map(({ client }) => client.readResource({ uri: 'vivim://feed/home' })))
writeFileSync(marker, '')
while (existsSync(marker)) await sleep(100)
console.log(JSON.stringify(Object.fromEntries(await Promise.all(clients.map(talk)))))
