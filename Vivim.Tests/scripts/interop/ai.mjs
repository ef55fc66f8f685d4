// Independent clients for the AI part. Each command prints one JSON object.
//   clients ROOT        the providers' own clients against the fake provider
//   openai BASE SECRET  the official openai package against a node
//   embeddings BASE SECRET  that package and LangChain against a node's embedded model
//   finishes            the finish reasons that the providers' own clients list
//   requests            what Google's and Mistral's clients send for one conversation
//   tokens FILE         js-tiktoken's counts for a JSON list of texts
import { readFileSync } from 'node:fs'

const [command, first, second] = process.argv.slice(2)
const messages = [{ role: 'user', content: 'hello there' }]
const parameters = { type: 'object', properties: { city: { type: 'string' } } }
const joined = async (stream, textOf) => {
  let text = ''
  for await (const piece of stream) text += textOf(piece) ?? ''
  return text
}

// For each provider: a whole answer, a streamed one, and the input tokens.
async function clients(root) {
  const [{ OpenAI }, { Anthropic }, { GoogleGenAI }, { Mistral }, { Ollama }] =
    await Promise.all(['openai', '@anthropic-ai/sdk', '@google/genai', '@mistralai/mistralai', 'ollama'].map(name => import(name)))
  const [apiKey, request, seen] = ['npm', { model: 'm', messages }, {}]
  for (const name of ['openai', 'local']) {
    const { completions } = new OpenAI({ apiKey, baseURL: `${root}/${name}/v1` }).chat
    const [whole, streamed] = [await completions.create(request), await completions.stream(request).finalContent()]
    seen[name] = [whole.choices[0].message.content, streamed, whole.usage.prompt_tokens]
  }
  const [claude, limited] = [new Anthropic({ apiKey, baseURL: `${root}/anthropic` }).messages, { ...request, max_tokens: 20 }]
  const { content, usage } = await claude.create(limited)
  const input = usage.input_tokens + usage.cache_read_input_tokens + usage.cache_creation_input_tokens
  seen.anthropic = [content[0].text, await claude.stream(limited).finalText(), input]
  const { models } = new GoogleGenAI({ apiKey, httpOptions: { baseUrl: `${root}/google` } })
  const prompt = { model: 'm', contents: 'hello there' }
  const gemini = await models.generateContent(prompt)
  seen.google = [gemini.text, await joined(await models.generateContentStream(prompt), p => p.text), gemini.usageMetadata.promptTokenCount]
  const { chat } = new Mistral({ apiKey, serverURL: `${root}/mistral` })
  const [mistral, pieces] = [await chat.complete(request), await joined(await chat.stream(request), p => p.data.choices[0].delta.content)]
  seen.mistral = [mistral.choices[0].message.content, pieces, mistral.usage.promptTokens]
  const ollama = new Ollama({ host: root, fetch: (url, options) => fetch(url.replace('/api/', '/ollama/api/'), options) })
  const [llama, lines] = [await ollama.chat(request), await joined(await ollama.chat({ ...request, stream: true }), p => p.message.content)]
  seen.ollama = [llama.message.content, lines, llama.prompt_eval_count]
  return seen
}

async function openai(baseURL, apiKey) {
  const { OpenAI } = await import('openai')
  const client = new OpenAI({ baseURL, apiKey })
  const [{ completions }, { responses }, model] = [client.chat, client, 'gpt-4o-mini']
  const refusal = call => call.then(() => 'answered', e => `${e.constructor.name} ${e.status} ${e.code}`)
  const weather = { name: 'weather', description: 'The weather', parameters }
  const { data, response } = await completions.create({ model, messages }).withResponse()
  const seen = { chat: `${data.choices[0].message.content}, ${data.usage.total_tokens} tokens` }
  seen.headers = ['provider', 'cost-micros'].map(name => response.headers.get(`vivim-${name}`)).join(' ')
  const streamed = await completions.stream({ model, messages, stream_options: { include_usage: true } }).finalChatCompletion()
  seen.stream = `${streamed.choices[0].message.content}, ${streamed.usage.total_tokens} tokens`
  for (const stream of [false, true]) {
    let asked
    const tools = [{ type: 'function', function: { ...weather, parse: JSON.parse, function: ({ city }) => `rain in ${(asked = city)}` } }]
    const answer = await completions.runTools({ model, messages, tools, stream }).finalContent()
    seen[stream ? 'streamed tools' : 'tools'] = `${asked}: ${answer}`
  }
  seen.response = (await responses.create({ model, input: 'hello' })).output_text
  seen['streamed response'] = (await responses.stream({ model, input: 'hello' }).finalResponse()).output[0].content[0].text
  const tools = [{ type: 'function', ...weather }]
  const [call] = (await responses.stream({ model, input: 'hello', tools }).finalResponse()).output
  const { name, call_id } = call
  const result = { type: 'function_call_output', call_id, output: 'rain' }
  const input = [...messages, { type: call.type, name, call_id, arguments: call.arguments }, result]
  seen['response with tools'] = `${name} ${call.arguments}: ${(await responses.create({ model, input, tools })).output_text}`
  const embedded = await client.embeddings.create({ model: 'text-embedding-3-small', input: 'hello', encoding_format: 'float' })
  seen.embeddings = embedded.data[0].embedding.join(' ')
  seen.models = (await client.models.list()).data.map(one => one.id).filter(id => id.startsWith('gpt-4o')).join(' ')
  const retrieved = await Promise.all(['gpt-4o-mini-2024-07-18', 'local/stalling'].map(id => client.models.retrieve(id)))
  seen.model = retrieved.map(one => `${one.id} of ${one.owned_by}`).join(', ')
  seen['no such model'] = await refusal(client.models.retrieve('nosuch'))
  const photo = { type: 'image_url', image_url: { url: `data:image/jpeg;base64,${Buffer.alloc(20e6).toString('base64')}` } }
  seen.photo = (await completions.create({ model, messages: [{ role: 'user', content: [photo] }] })).choices[0].message.content
  seen['too large'] = await refusal(completions.create({ model, messages: [{ role: 'user', content: [photo, photo] }] }))
  seen['wrong key'] = await refusal(new OpenAI({ baseURL, apiKey: 'sk-stolen' }).models.list())
  seen['wrong model'] = await refusal(completions.create({ model: 'nosuch', messages }))
  seen['over budget'] = await refusal(completions.create({ model: 'gpt-4o', messages, max_tokens: 200000 }))
  // The fake stalls in the middle of this stream.
  for await (const piece of await completions.create({ model: 'local/stalling', messages, stream: true })) {
    seen.cancelled = `after "${piece.choices[0].delta.content}"`
    break
  }
  return seen
}

async function finishes() {
  const [{ FinishReason }, { ChatCompletionChoiceFinishReason }] =
    await Promise.all(['@google/genai', '@mistralai/mistralai/models/components'].map(name => import(name)))
  const types = readFileSync(new URL('node_modules/@anthropic-ai/sdk/resources/messages/messages.d.ts', import.meta.url), 'utf8')
  const anthropic = /type StopReason = (.*);/.exec(types)[1].match(/\w+/g)
  return { anthropic, google: Object.values(FinishReason), mistral: Object.values(ChatCompletionChoiceFinishReason) }
}

// No request leaves: fetch only records it.
async function requests() {
  const bodies = []
  globalThis.fetch = async (...request) => {
    bodies.push(await new Request(...request).json())
    return new Response('{}', { status: 400 })
  }
  const [{ GoogleGenAI }, { Mistral }] = await Promise.all(['@google/genai', '@mistralai/mistralai'].map(name => import(name)))
  const weather = { name: 'weather', description: 'The weather' }
  const schema = { type: 'object' }
  const call = { name: 'weather', id: 'call12345' }
  const contents = [
    { role: 'user', parts: [{ text: 'look' }, { inlineData: { mimeType: 'image/png', data: 'AAAA' } }] },
    { role: 'model', parts: [{ functionCall: { ...call, args: {} }, thoughtSignature: 'skip_thought_signature_validator' }] },
    { role: 'user', parts: [{ functionResponse: { ...call, response: { output: 'rain' } } }] },
  ]
  const config = {
    systemInstruction: { parts: [{ text: 'Be brief.' }] }, maxOutputTokens: 20, temperature: 0.5, seed: 7, stopSequences: ['END'],
    thinkingConfig: { thinkingBudget: 512 }, responseMimeType: 'application/json', responseJsonSchema: schema,
    tools: [{ functionDeclarations: [{ ...weather, parametersJsonSchema: schema }] }],
    toolConfig: { functionCallingConfig: { mode: 'ANY' } },
  }
  const google = new GoogleGenAI({ apiKey: 'npm', httpOptions: { baseUrl: 'http://127.0.0.1' } })
  await google.models.generateContent({ model: 'm', contents, config }).catch(() => null)
  await new Mistral({ apiKey: 'npm', serverURL: 'http://127.0.0.1' }).chat.complete({
    model: 'm', maxTokens: 20, temperature: 0.5, randomSeed: 7, stop: ['END'], reasoningEffort: 'high', serviceTier: 'standard_only',
    tools: [{ type: 'function', function: { ...weather, parameters: schema } }], toolChoice: 'required',
    responseFormat: { type: 'json_schema', jsonSchema: { name: 'a', schemaDefinition: schema } },
    messages: [
      { role: 'system', content: 'Be brief.' },
      { role: 'user', content: [{ type: 'text', text: 'look' }, { type: 'image_url', imageUrl: { url: 'data:image/png;base64,AAAA' } }] },
      { role: 'assistant', content: '', toolCalls: [{ id: call.id, type: 'function', function: { name: call.name, arguments: '{}' } }] },
      { role: 'tool', toolCallId: call.id, content: 'rain' },
    ],
  }).catch(() => null)
  // Mistral's client also writes these two defaults.
  delete bodies[1].messages[2].prefix
  delete bodies[1].messages[2].tool_calls[0].index
  return { google: bodies[0], mistral: bodies[1] }
}

async function tokens(file) {
  const [{ getEncoding }, texts] = [await import('js-tiktoken'), JSON.parse(readFileSync(file, 'utf8'))]
  const count = encoding => texts.map(text => encoding.encode(text, [], []).length)
  return Object.fromEntries(['o200k_base', 'cl100k_base'].map(name => [name, count(getEncoding(name))]))
}

async function embeddings(baseURL, apiKey) {
  const [{ OpenAI }, { OpenAIEmbeddings }, { getEncoding }] =
    await Promise.all(['openai', '@langchain/openai', 'js-tiktoken'].map(name => import(name)))
  const client = new OpenAI({ baseURL, apiKey })
  const input = 'The heron was back at the pond this morning.'
  const embed = more => client.embeddings.create({ model: 'embedded', input, ...more })
  const firstNumber = async more => (await embed(more)).data[0].embedding[0].toFixed(4)
  const { data: [{ embedding }], usage } = await embed()

  const langchain = new OpenAIEmbeddings({ model: 'embedded', apiKey, configuration: { baseURL } })
  const notes = ['The car is due in May.', 'Peanuts give me a rash.', 'I owe Ben twelve euros.']
  const query = await langchain.embedQuery('food allergies')
  const scores = (await langchain.embedDocuments(notes)).map(vector => vector.reduce((sum, x, i) => sum + x * query[i], 0))
  return {
    openai: `${embedding.length} numbers, ${embedding[0].toFixed(4)} ${embedding[1].toFixed(4)}, ${usage.total_tokens} tokens`,
    float: await firstNumber({ encoding_format: 'float' }),
    tokens: await firstNumber({ input: [getEncoding('cl100k_base').encode(input)] }),
    langchain: notes[scores.indexOf(Math.max(...scores))],
    dimensions: await embed({ dimensions: 256 }).catch(error => error.message),
    'too long': await embed({ input: '!'.repeat(9000) }).catch(error => error.message),
  }
}

console.log(JSON.stringify(await { clients, openai, embeddings, finishes, requests, tokens }[command](first, second), null, 1))
