// An AI client of the node's MCP server.
import type { TestNode } from "./node.ts";

/** What the tests read of a tool's answer. */
export type ToolResult = {
  content: { type: "text"; text: string }[];
  structuredContent?: Record<string, unknown>;
  isError?: boolean;
};

/** Calls /mcp with a grant's token, by plain JSON-RPC. */
export class McpClient {
  readonly #url: string;
  readonly #token: string;

  constructor(node: TestNode, token: string) {
    this.#url = `${node.url}/mcp`;
    this.#token = token;
  }

  /** Runs `vivim mcp grant` with these options, and returns the grant's client. */
  static async grant(node: TestNode, ...options: string[]): Promise<McpClient> {
    const { token } = JSON.parse(await node.cli("mcp", "grant", ...options, "--json"));
    return new McpClient(node, token);
  }

  /** Sends a request, and returns the HTTP response as it is. */
  send(method: string, params: object = {}): Promise<Response> {
    return fetch(this.#url, {
      method: "POST",
      headers: {
        accept: "application/json, text/event-stream",
        authorization: `Bearer ${this.#token}`,
        "content-type": "application/json",
      },
      body: JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }),
    });
  }

  /** Calls a tool. A tool that fails answers with `isError`. */
  callTool(name: string, args: object = {}): Promise<ToolResult> {
    return this.#request("tools/call", { name, arguments: args });
  }

  /** Reads a text resource. */
  async readResource(uri: string): Promise<{ mimeType: string; text: string }> {
    const { contents } = await this.#request<{ contents: [{ mimeType: string; text: string }] }>("resources/read", {
      uri,
    });
    return contents[0];
  }

  async #request<T>(method: string, params: object): Promise<T> {
    const response = await this.send(method, params);
    const body = await response.text();
    const { result } = JSON.parse(/^data: (.*)$/m.exec(body)?.[1] ?? "{}");
    if (!result) throw new Error(`${method} answered ${response.status}: ${body}`);
    return result;
  }
}
