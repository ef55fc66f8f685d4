using System.Runtime.CompilerServices;
using Json.Schema;
using Vivim.Agents.Ai.Tools;
using Vivim.Chain.Queries;
using Vivim.Protocol.Errors;
using Vivim.Social.Feeds;

namespace Vivim.Agents.SocialTools;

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

    public IReadOnlyList<ToolDeclaration> Acts { get; } =
    [
        .. SharedActs.All.Select(
            act => new ToolDeclaration(act.Name, act.Description, act.CreateSchema(ActSigner.Device), act.Effect)),
    ];

    public string Repair(ToolDeclaration tool, string arguments, int maxBytes)
    {
        var act = FindAct(tool);
        var repaired = ToolJson.ParseArguments(
            arguments, tool.Arguments, GetSchema(tool), maxBytes, given => act?.Adapt(given, ActSigner.Device));
        act?.Validate?.Invoke(new ToolArguments(repaired));
        return repaired.GetRawText();
    }

    public void Validate(ToolDeclaration tool, string arguments, int maxBytes)
    {
        var parsed = ToolJson.Parse(arguments, GetSchema(tool), maxBytes, "the arguments", ErrorReason.InvalidArgument);
        FindAct(tool)?.Validate?.Invoke(new ToolArguments(parsed));
    }

    public async Task<string> Read(Reader reader, string tool, string arguments, CancellationToken cancellation)
    {
        var call = new SocialCall(reader, tools[tool].ParseArguments(arguments))
        {
            MaxResultBytes = ResultPages.AssistantBytes,
        };
        return (await tools[tool].Run(call, cancellation)).GetRawText();
    }

    private static SharedAct? FindAct(ToolDeclaration tool) => SharedActs.All.FirstOrDefault(act => act.Name == tool.Name);

    private JsonSchema GetSchema(ToolDeclaration tool) =>
        schemas.GetValue(tool, declared => ToolJson.Compile(declared.Arguments));
}
