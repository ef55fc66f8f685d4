using System.Text.Json;
using Vivim.Protocol.V1;

namespace Vivim.Agents.SocialTools;

/// <summary>A tool as a client is told of it.</summary>
/// <param name="Arguments">A JSON Schema 2020-12.</param>
public sealed record ToolDeclaration(string Name, string Description, JsonElement Arguments, ToolEffect Effect);
