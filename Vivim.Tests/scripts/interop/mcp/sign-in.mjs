// One of MCP's official JavaScript clients, which knows only a node's address and signs in with OAuth.
// usage: sign-in.mjs URL REVISION NAME
// It posts each line of its input. The line "expire" spoils its access token instead, so that the next post refreshes it.
// It prints a JSON line for each event: { authorize }, which a browser must open, and then { posted } or { failed }.
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { createInterface } from 'node:readline'
import * as second from '@modelcontextprotocol/client'
import { UnauthorizedError } from '@modelcontextprotocol/sdk/client/auth.js'
import { Client } from '@modelcontextprotocol/sdk/client/index.js'
import { StreamableHTTPClientTransport } from '@modelcontextprotocol/sdk/client/streamableHttp.js'

const [url, revision, name] = process.argv.slice(2)
const [sdk, options] = {
  '2026-07-28': [second, { versionNegotiation: { mode: { pin: revision } } }],
  '2025-11-25': [{ Client, StreamableHTTPClientTransport, UnauthorizedError }, {}],
  '2025-06-18': [second, { supportedProtocolVersions: [revision] }],
}[revision]

const print = event => console.log(JSON.stringify(event))
const listener = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url, redirectUrl)
  if (pathname === '/callback') listener.emit('callback', searchParams)
  response.end('You can close this page.')
})
await once(listener.listen(0, '127.0.0.1'), 'listening')
const redirectUrl = `http://127.0.0.1:${listener.address().port}/callback`

const saved = {}
const authProvider = {
  redirectUrl,
  // Its notes about refused tokens would only clutter a test's output.
  sdkLogger: {},
  clientMetadata: { client_name: name, redirect_uris: [redirectUrl], grant_types: ['authorization_code', 'refresh_token'] },
  state: () => (saved.state = randomUUID()),
  clientInformation: () => saved.client,
  saveClientInformation: client => void (saved.client = client),
  tokens: () => saved.tokens,
  saveTokens: tokens => void (saved.tokens = tokens),
  codeVerifier: () => saved.verifier,
  saveCodeVerifier: verifier => void (saved.verifier = verifier),
  discoveryState: () => saved.discovery,
  saveDiscoveryState: discovery => void (saved.discovery = discovery),
  invalidateCredentials: what => void delete saved[what],
  redirectToAuthorization: authorize => print({ authorize }),
}

/** The bodies of the requests for tokens, so that a test can repeat one. */
const exchanges = []
function recordingFetch(target, init) {
  if (init?.body instanceof URLSearchParams) exchanges.push(`${init.body}`)
  return fetch(target, init)
}

async function post(text) {
  const transport = new sdk.StreamableHTTPClientTransport(new URL(url), { authProvider, fetch: recordingFetch })
  const client = new sdk.Client({ name: 'interop', version: '1.0.0' }, options)
  try {
    await client.connect(transport)
    const result = await client.callTool({ name: 'create_post', arguments: { text } })
    return { posted: result.structuredContent ?? result.content, revision: transport.protocolVersion, exchanges }
  } catch (error) {
    if (!(error instanceof sdk.UnauthorizedError)) throw error
    const [answer] = await once(listener, 'callback')
    if (answer.get('state') !== saved.state) throw new Error('the state has not come back', { cause: error })
    if (answer.has('error')) return { failed: answer.get('error') }
    await transport.finishAuth(sdk === second ? answer : answer.get('code'))
    return await post(text)
  } finally {
    await client.close()
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  if (line === 'expire') saved.tokens.access_token = 'expired'
  else print(await post(line))
}
listener.close()
listener.closeAllConnections()
