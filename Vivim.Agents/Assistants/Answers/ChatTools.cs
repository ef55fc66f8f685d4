using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Ai.Workers;
using Vivim.Agents.Assistants.V1;
using Vivim.Agents.SocialTools;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Assistants.Answers;

/// <summary>The tools of an assistant: reads, acts and components. The node runs only the reads, some at tool servers. Thread-safe.</summary>
internal sealed class ChatTools
{
    /// <summary>The longest arguments, in bytes.</summary>
    public const int MaxArgumentBytes = 48 << 10;

    private const int MaxNameLength = 64;
    private const string Origin = "chat";

    private readonly IAssistantTools social;
    private readonly IAssistantServerTools served;
    private readonly ChatToolOptions options;
    private readonly List<ToolDeclaration> own;
    private readonly ILiveJob<ReadJob, ChatToolCall> readings;

    public ChatTools(IAssistantTools social, IAssistantServerTools served, ChatToolOptions options, IAiWorkers workers)
    {
        this.social = social;
        this.served = served;
        this.options = options;
        readings = workers.Define<ReadJob, ChatToolCall>(AiWorkerType.ToolExec, "read", (job, _, token) => Read(job, token));
        own = [.. social.Acts, .. LoadComponents(), .. social.Reading];
    }

    /// <summary>What the model is offered.</summary>
    public IReadOnlyList<ToolDeclaration> Offered => options.Enabled ? All : [];

    private List<ToolDeclaration> All =>
        [.. own, .. served.Granted.Select(tool => new ToolDeclaration(tool.Name, tool.Description, tool.Arguments, tool.Effect))];

    public List<AITool> Declare() =>
        [.. Offered.Select(tool => AIFunctionFactory.CreateDeclaration(tool.Name, tool.Description, tool.Arguments))];

    /// <exception cref="CallRefusedException">INVALID_ARGUMENT or TOOL_FORBIDDEN.</exception>
    public void Validate(string tool, string arguments) => social.Validate(
        All.Find(one => one.Name == tool) ?? throw ErrorReason.ToolForbidden.Because($"the operator has withdrawn the tool {tool}"),
        arguments,
        MaxArgumentBytes);

    /// <summary>Checks a model's call. The model is told of a failure.</summary>
    public ChatToolCall Begin(ModelToolCall wanted)
    {
        var tool = Offered.FirstOrDefault(one => one.Name == wanted.Name);
        var call = new ChatToolCall
        {
            Name = tool?.Name ?? CleanName(wanted.Name),
            Kind = Classify(tool),
            Arguments = wanted.Arguments,
            State = ChatToolState.Pending,
        };
        try
        {
            if (tool is null) throw ErrorReason.InvalidArgument.Because("there is no such tool");
            call.Arguments = social.Repair(tool, call.Arguments, MaxArgumentBytes);
        }
        catch (CallRefusedException refusal)
        {
            return new ChatToolCall(call) { State = ChatToolState.Failed, Result = refusal.Message };
        }

        if (call.Kind == ChatToolKind.Component)
        {
            return new ChatToolCall(call) { State = ChatToolState.Done, Result = "The user sees it." };
        }

        return call;
    }

    public bool RunsUnasked(ChatToolCall call) =>
        options.AutoExecute && call is { Kind: ChatToolKind.Read, State: ChatToolState.Pending };

    /// <summary>Has a worker run a tool that reads, and returns the call with its outcome.</summary>
    public async Task<ChatToolCall> Read(string owner, ChatToolCall call, string arguments, CancellationToken cancellation)
    {
        try
        {
            var job = new ReadJob { Owner = owner, Call = call, Arguments = arguments };
            return await readings.Run(job, onText: null, cancellation);
        }
        catch (CallRefusedException refusal)
        {
            return new ChatToolCall(call) { State = ChatToolState.Failed, Result = refusal.Message };
        }
    }

    private async Task<ChatToolCall> Read(ReadJob job, CancellationToken cancellation)
    {
        var reader = new Reader(Did.Parse(job.Owner), Origin) { SeesFriendRequests = true };
        var json = social.Reading.Any(tool => tool.Name == job.Call.Name)
            ? await social.Read(reader, job.Call.Name, job.Arguments, cancellation)
            : await served.Run(job.Call.Name, job.Arguments, cancellation);
        return new ChatToolCall(job.Call) { State = ChatToolState.Done, Result = json };
    }

    /// <summary>The name returns in later prompts, where providers take only these characters.</summary>
    private static string CleanName(string name) =>
        new string([.. name.Where(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-').Take(MaxNameLength)])
            is { Length: > 0 } cleaned
            ? cleaned
            : "unnamed";

    private static IEnumerable<ToolDeclaration> LoadComponents()
    {
        using var file = typeof(ChatTools).Assembly.GetManifestResourceStream("components.json")!;
        foreach (var (name, node) in JsonNode.Parse(file)!.AsObject())
        {
            var schema = node!.AsObject();
            schema.Remove("description", out var description);
            schema["type"] = "object";
            schema["additionalProperties"] = false;
            yield return new(name, $"{description}", JsonElement.Parse(schema.ToJsonString()), ToolEffect.None);
        }
    }

    private ChatToolKind Classify(ToolDeclaration? tool) => tool switch
    {
        null => ChatToolKind.Unspecified,
        { Effect: not ToolEffect.None } => ChatToolKind.Act,
        _ => social.Reading.Contains(tool) || !own.Contains(tool) ? ChatToolKind.Read : ChatToolKind.Component,
    };
}
