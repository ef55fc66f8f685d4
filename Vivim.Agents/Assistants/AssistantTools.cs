using System.Runtime.CompilerServices;
using Json.Schema;
using Vivim.Agents.Grants;
using Vivim.Agents.SocialTools;
using Vivim.Ai.Tools;
using Vivim.Chain.Queries;
using Vivim.Protocol.Errors;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Assistants;

/// <inheritdoc/>
internal sealed class AssistantTools : IAssistantTools
{
    private readonly Dictionary<string, SocialTool> tools;
    private readonly ConditionalWeakTable<ToolDeclaration, JsonSchema> schemas = [];

    public AssistantTools(IChain chain, ISocialReader social)
    {
        tools = new ReadingTools(chain, social).Create().ToDictionary(tool => tool.Name);
        Reading =
            [.. tools.Values.Select(tool => new ToolDeclaration(tool.Name, tool.Description, tool.Arguments, tool.Effect))];
    }

    public IReadOnlyList<ToolDeclaration> Reading { get; }

    public void Validate(ToolDeclaration tool, string arguments, int maxBytes)
    {
        var schema = schemas.GetValue(tool, declared => Tool.Compile(declared.Arguments));
        ToolJson.Parse(arguments, schema, maxBytes, "the arguments", ErrorReason.InvalidArgument);
    }

    public async Task<string> Read(Reader reader, string tool, string arguments, CancellationToken cancellation)
    {
        var call = new SocialCall(reader, tools[tool].ParseArguments(arguments));
        return (await tools[tool].Run(call, cancellation)).GetRawText();
    }
}
