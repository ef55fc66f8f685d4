using System.ComponentModel;
using System.Text.Json;
using ModelContextProtocol;
using ModelContextProtocol.Server;
using static ModelContextProtocol.Protocol.ElicitRequestParams;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>Conformance tools that send the client a request in mid-call. They need a session (2025-11-25).</summary>
internal static class ConformanceSessionTools
{
    [McpServerTool(Name = "test_sampling"), Description("Passes a prompt to the client's model.")]
    public static async Task<string> SampleAsync(McpServer server, string prompt, CancellationToken cancellation)
    {
        var reply = await server.SampleAsync(ConformanceInputs.CreateSampling(prompt), cancellation);
        return $"LLM response: {string.Concat(reply.Content)}";
    }

    [McpServerTool(Name = "test_elicitation"), Description("Asks for a user name and an email address.")]
    public static Task<string> AskForUserAsync(McpServer server, string message, CancellationToken cancellation) =>
        ElicitAsync(server, message, """
            {
              "properties": { "username": { "type": "string" }, "email": { "type": "string" } },
              "required": ["username", "email"]
            }
            """, cancellation);

    [McpServerTool(Name = "test_elicitation_sep1034_defaults"), Description("Asks with a default of each type.")]
    public static Task<string> AskWithDefaultsAsync(McpServer server, CancellationToken cancellation) =>
        ElicitAsync(server, "Check these values.", """
            {
              "properties": {
                "name": { "type": "string", "default": "John Doe" },
                "age": { "type": "integer", "default": 30 },
                "score": { "type": "number", "default": 95.5 },
                "status": { "type": "string", "enum": ["active", "inactive", "pending"], "default": "active" },
                "verified": { "type": "boolean", "default": true }
              }
            }
            """, cancellation);

    [McpServerTool(Name = "test_elicitation_sep1330_enums"), Description("Asks with each form of enum.")]
    public static Task<string> AskWithEnumsAsync(McpServer server, CancellationToken cancellation) =>
        ElicitAsync(server, "Choose.", """
            {
              "properties": {
                "untitledSingle": { "type": "string", "enum": ["option1", "option2"] },
                "titledSingle": {
                  "type": "string",
                  "oneOf": [{ "const": "value1", "title": "One" }, { "const": "value2", "title": "Two" }]
                },
                "legacyEnum": { "type": "string", "enum": ["opt1", "opt2"], "enumNames": ["One", "Two"] },
                "untitledMulti": { "type": "array", "items": { "type": "string", "enum": ["option1", "option2"] } },
                "titledMulti": {
                  "type": "array",
                  "items": { "anyOf": [{ "const": "value1", "title": "One" }, { "const": "value2", "title": "Two" }] }
                }
              }
            }
            """, cancellation);

    private static async Task<string> ElicitAsync(
        McpServer server, string message, string schemaJson, CancellationToken cancellation)
    {
        var schema = JsonSerializer.Deserialize<RequestSchema>(schemaJson, McpJsonUtilities.DefaultOptions);
        var reply = await server.ElicitAsync(new() { Message = message, RequestedSchema = schema }, cancellation);
        return $"Elicitation completed: action={reply.Action}, content={JsonSerializer.Serialize(reply.Content)}";
    }
}
