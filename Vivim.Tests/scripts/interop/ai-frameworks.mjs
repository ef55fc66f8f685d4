// Agent frameworks against a node, with their default request settings. It prints one JSON object.
//   node ai-frameworks.mjs BASE SECRET MODEL
// Each framework holds a conversation of two turns, whole and streamed. In each turn the model calls a tool, and then answers.
import { createOpenAI } from '@ai-sdk/openai'
import { HumanMessage } from '@langchain/core/messages'
import { tool as langchainTool } from '@langchain/core/tools'
import { ChatOpenAI } from '@langchain/openai'
import { Agent, OpenAIProvider, Runner, setTracingDisabled, tool as agentsTool } from '@openai/agents'
import { generateText, stepCountIs, streamText, tool as vercelTool } from 'ai'
import { z } from 'zod'

const [baseURL, apiKey, model] = process.argv.slice(2)
const description = 'The weather in a city'
const schema = z.object({ city: z.string() })

// Each of these returns a function that asks one question, and keeps the history as its framework's guide does.
function agents(weather, stream, useResponses) {
  const runner = new Runner({ modelProvider: new OpenAIProvider({ baseURL, apiKey, useResponses }) })
  const tools = [agentsTool({ name: 'weather', description, parameters: schema, execute: weather })]
  const agent = new Agent({ name: 'forecaster', instructions: 'Be brief.', model, tools })
  let history = []
  return async content => {
    const result = await runner.run(agent, [...history, { role: 'user', content }], { stream })
    if (stream) await result.completed
    history = result.history
    return result.finalOutput
  }
}

function vercel(weather, stream, useResponses) {
  const provider = createOpenAI({ baseURL, apiKey })
  const tools = { weather: vercelTool({ description, inputSchema: schema, execute: weather }) }
  const messages = []
  return async content => {
    messages.push({ role: 'user', content })
    const request = { model: useResponses ? provider(model) : provider.chat(model), messages, tools, stopWhen: stepCountIs(3) }
    const result = stream ? streamText(request) : await generateText(request)
    messages.push(...(await result.responseMessages))
    return result.text
  }
}

function langchain(weather, stream, useResponsesApi) {
  const tool = langchainTool(weather, { name: 'weather', description, schema })
  const chat = new ChatOpenAI({ model, apiKey, useResponsesApi, configuration: { baseURL } }).bindTools([tool])
  const messages = []
  const complete = async () => {
    if (!stream) return chat.invoke(messages)
    let whole
    for await (const chunk of await chat.stream(messages)) whole = whole?.concat(chunk) ?? chunk
    return whole
  }
  return async content => {
    messages.push(new HumanMessage(content))
    const asked = await complete()
    messages.push(asked, ...(await Promise.all(asked.tool_calls.map(call => tool.invoke(call)))))
    messages.push(await complete())
    return messages.at(-1).text
  }
}

async function converse(framework, stream, useResponses) {
  const seen = []
  const ask = framework(({ city }) => `rain in ${seen[seen.push(city) - 1]}`, stream, useResponses)
  for (const question of ['How is the weather?', 'And tomorrow?']) seen.push(await ask(question))
  return seen.join(' / ')
}

setTracingDisabled(true)
const seen = {}
for (const framework of [agents, vercel, langchain]) {
  for (const useResponses of [true, false]) {
    for (const stream of [false, true]) {
      const name = `${framework.name}, ${useResponses ? 'responses' : 'chat'}, ${stream ? 'streamed' : 'whole'}`
      seen[name] = await converse(framework, stream, useResponses).catch(error => `${error}`)
    }
  }
}
console.log(JSON.stringify(seen, null, 1))
