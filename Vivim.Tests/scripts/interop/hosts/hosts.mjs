// Codex and Gemini CLI read and post through a node's MCP endpoint, with a scripted model. Start it with run.sh.
// Codex also takes its model from the node, which translates for a `local` key.
import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { networkInterfaces } from 'node:os'
import { json } from 'node:stream/consumers'
import { after, before, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

assert.deepEqual(Object.keys(networkInterfaces()), ['lo'], 'the hosts must have no network: use run.sh')

const [dotnet, gatewayDll, cliDll] = process.argv.slice(2)
const NODE_URL = 'http://127.0.0.1:8080'
const MODEL_PORT = 8090
const MODEL_URL = `http://127.0.0.1:${MODEL_PORT}`
const NEWS = 'A heron stands at the pond'
const FAREWELL = 'The script has ended'
const START_SECONDS = 240

/** The calls that the model makes in turn, and the results that the host has shown it. */
let script = { calls: [], results: [] }
let gateway
let apiKey

/** Hosts put their own prefixes before a tool's name. */
function findNextCall(results, tools) {
  script.results = results.map(result => JSON.stringify(result))
  const call = script.calls[results.length]
  return call && { name: tools.find(tool => tool.name.endsWith(call.tool))?.name ?? call.tool, args: call.args }
}

function answerAsOpenAi({ messages, tools }) {
  const call = findNextCall(messages.filter(message => message.role === 'tool'), tools.map(tool => tool.function))
  const called = call && { name: call.name, arguments: JSON.stringify(call.args) }
  const delta = call
    ? { tool_calls: [{ index: 0, id: `call${messages.length}`, type: 'function', function: called }] }
    : { content: FAREWELL }
  const choices = [{ index: 0, delta, finish_reason: call ? 'tool_calls' : 'stop' }]
  return [JSON.stringify({ choices, usage: { prompt_tokens: 100, completion_tokens: 10 } }), '[DONE]']
}

function answerAsGemini({ contents, tools = [] }) {
  const results = contents.flatMap(content => content.parts).filter(part => part.functionResponse)
  const functionCall = findNextCall(results, tools.flatMap(tool => tool.functionDeclarations))
  const parts = [functionCall ? { functionCall } : { text: FAREWELL }]
  return [JSON.stringify({ candidates: [{ content: { role: 'model', parts }, finishReason: 'STOP' }] })]
}

const model = createServer(async (request, response) => {
  const answer = request.url === '/v1/chat/completions' ? answerAsOpenAi : answerAsGemini
  const events = answer(await json(request))
  response.writeHead(200, { 'content-type': 'text/event-stream' })
  response.end(events.map(event => `data: ${event}\n\n`).join(''))
})

async function run(program, args, env = {}) {
  const running = promisify(execFile)(program, args, { env: { ...process.env, ...env }, timeout: 180_000 })
  running.child.stdin.end()
  return (await running).stdout
}

const vivim = async (...args) => JSON.parse(await run(dotnet, [cliDll, ...args, '--json']))
const asAlice = (...args) => vivim(...args, '--key', 'alice')
const isPublished = async text => JSON.stringify(await asAlice('feed')).includes(text)
const isReady = () => fetch(`${NODE_URL}/readyz`).then(response => response.ok, () => false)

function runHost(name, args, env) {
  return run(process.execPath, [fileURLToPath(new URL(`node_modules/.bin/${name}`, import.meta.url)), ...args], env)
}

function runCodex(token, ...options) {
  mkdirSync('.codex', { recursive: true })
  writeFileSync('.codex/config.toml', `
    model = "scripted"
    model_provider = "vivim"
    [model_providers.vivim]
    name = "VIVIM"
    base_url = "${NODE_URL}/v1"
    env_key = "APP_KEY"
    [mcp_servers.vivim]
    url = "${NODE_URL}/mcp"
    bearer_token_env_var = "MCP_TOKEN"
    default_tools_approval_mode = "approve"
    required = true`)
  const args = ['exec', '--skip-git-repo-check', ...options, 'Read my feed, and post.']
  return runHost('codex', args, { APP_KEY: apiKey, MCP_TOKEN: token })
}

function runGemini(token) {
  const server = { type: 'http', url: `${NODE_URL}/mcp`, headers: { Authorization: `Bearer ${token}` }, trust: true }
  mkdirSync('.gemini', { recursive: true })
  writeFileSync('.gemini/settings.json', JSON.stringify({
    mcpServers: { vivim: server },
    security: { auth: { selectedType: 'gemini-api-key' } },
    privacy: { usageStatisticsEnabled: false },
  }))
  const env = { GEMINI_API_KEY: 'scripted', GOOGLE_GEMINI_BASE_URL: MODEL_URL, GEMINI_CLI_TRUST_WORKSPACE: 'true' }
  return runHost('gemini', ['--model', 'gemini-2.5-flash', '--prompt', 'Read my feed, and post.'], env)
}

/** Has a host read the feed and ask for a post. Returns the post's text and its decision. */
async function readAndPost(name, level, host, extraArgs = {}) {
  const { token } = await asAlice('mcp', 'grant', '--name', name, '--level', level, '--tool', 'create_post')
  const text = `Hello from ${name}.`
  const calls = [{ tool: 'read_feed', args: extraArgs }, { tool: 'create_post', args: { text, ...extraArgs } }]
  script = { calls, results: [] }

  assert.match(await host(token), new RegExp(FAREWELL))

  assert.match(script.results[0], new RegExp(NEWS))
  const decision = (await asAlice('mcp', 'log')).decisions.find(one => one.grant === name)
  assert.ok(decision, script.results[1])
  return { text, decision }
}

before(async () => {
  await once(model.listen(MODEL_PORT, '127.0.0.1'), 'listening')
  const env = { ...process.env, VIVIM_GENESIS_BLOCK_INTERVAL: '250ms' }
  gateway = spawn(dotnet, [gatewayDll], { env, stdio: ['ignore', 'ignore', 'inherit'] })
  for (let waited = 0; !(await isReady()); waited++) {
    assert.ok(gateway.exitCode === null && waited < START_SECONDS, 'the node has not started')
    await sleep(1000)
  }
  await vivim('key', 'new', 'alice')
  await asAlice('id', 'register')
  await asAlice('post', NEWS)
  await vivim('keys', 'add', 'local', '--address', `${MODEL_URL}/v1`, '--allow-private-address', '--model', 'scripted')
  apiKey = (await vivim('keys', 'create', 'codex', '--budget', '1usd/day')).secret
})

after(() => {
  gateway?.kill('SIGKILL')
  model.close()
})

test('Codex reads and posts', async () => {
  const { text } = await readAndPost('codex', 'autonomous', runCodex)
  assert.ok(await isPublished(text))
})

test('Gemini CLI reads and posts', async () => {
  const { text } = await readAndPost('gemini', 'autonomous', runGemini, { wait_for_previous: true })
  assert.ok(await isPublished(text))
})

for (const sandbox of ['read-only', 'danger-full-access']) {
  test(`an unattended Codex with ${sandbox} leaves the approval to the person's key`, async () => {
    const { text, decision } = await readAndPost(sandbox, 'advisory', token => runCodex(token, '--sandbox', sandbox))
    assert.equal(decision.state, 'awaiting-approval')
    assert.match(decision.note, /no explicit answer/)
    assert.ok(!(await isPublished(text)))

    assert.equal((await asAlice('mcp', 'approve', `${decision.id}`)).approvedWith, 'key')
    assert.ok(await isPublished(text))
  })
}
