using System.Text.Json;
using System.Text.Json.Nodes;
using Json.Schema;
using Vivim.Agents.Accounts;
using Vivim.Agents.Ai.Tools;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.SocialTools;

/// <summary>One call of a <see cref="SocialTool"/>.</summary>
/// <param name="Reader">The person or agent for whom the tool works.</param>
internal sealed record SocialCall(Reader Reader, ToolArguments Arguments)
{
    /// <summary>Signs for the reader. Only a tool with an effect has one.</summary>
    public ChainAccount Account { get => Invariant.Present(field, "an act has an account"); init; }

    /// <summary>The idempotency key of an act.</summary>
    public string Key { get; init; } = "";

    /// <summary>The most bytes of a read's result.</summary>
    public int MaxResultBytes { get; init; } = ResultPages.HostBytes;

    /// <summary>The most items of each list in a read's result. <see cref="ResultPages"/> sets it.</summary>
    public int PageSize { get; init; }

    /// <summary>Reads the notifications that an agent has not handled. If null, the reader gets all.</summary>
    public Func<PageRequest, CancellationToken, Task<ListNotificationsResponse>>? ReadInbox { get; init; }
}

/// <summary>
/// A tool that reads or acts for an identity. MCP clients and agents share these definitions, and differ only in who
/// signs. Every act is idempotent.
/// </summary>
internal sealed class SocialTool(
    string name, string description, JsonElement arguments, Func<SocialCall, CancellationToken, Task<object>> run)
{
    /// <summary>Room for a page of the longest posts, and for a picture in base64.</summary>
    public const int MaxJsonBytes = 1 << 20;

    /// <summary>An act needs a block or two. After a timeout or a crash, it is safely tried again.</summary>
    private static readonly TimeSpan ActTimeout = TimeSpan.FromSeconds(20);

    private readonly Lazy<JsonSchema> schema = new(() => ToolJson.Compile(arguments));
    private readonly Action<JsonObject>? adapt;

    /// <summary>Creates the tool with which the node signs a shared act.</summary>
    public SocialTool(SharedAct act, Func<SocialCall, CancellationToken, Task<object>> run)
        : this(act.Name, act.Description, act.CreateSchema(ActSigner.Node), run)
    {
        Effect = act.Effect;
        Validate = act.Validate;
        adapt = given => act.Adapt(given, ActSigner.Node);
    }

    public string Name => name;

    public string Description => description;

    /// <summary>A JSON Schema 2020-12.</summary>
    public JsonElement Arguments => arguments;

    public ToolEffect Effect { get; init; } = ToolEffect.None;

    /// <summary>Checks what the schema cannot, so that nobody is asked to approve a call that must fail.</summary>
    public Action<ToolArguments>? Validate { get; init; }

    /// <summary>Takes an act that is done, and its result, and tells whether nobody has taken it back since.</summary>
    public Func<SocialCall, JsonElement, CancellationToken, Task<bool>>? IsInEffect { get; init; }

    /// <summary>For a tool that can take its own acts back: returns the arguments of the contrary call.</summary>
    public Func<ToolArguments, JsonElement>? Reverse { get; init; }

    /// <inheritdoc cref="Tool.Undo"/>
    public Func<JsonElement, JsonElement, ToolCall?>? Undo { get; init; }

    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public ToolArguments ParseArguments(string json)
    {
        var parsed = new ToolArguments(ToolJson.ParseArguments(json, arguments, schema.Value, MaxJsonBytes, adapt));
        Validate?.Invoke(parsed);
        return parsed;
    }

    /// <summary>Runs the tool, and returns its result.</summary>
    /// <exception cref="NothingDoneException">An act has failed for good.</exception>
    /// <exception cref="CallRefusedException">A read has failed, or an act may succeed later.</exception>
    public async Task<JsonElement> Run(SocialCall call, CancellationToken cancellation)
    {
        try
        {
            return SocialJson.Serialize(await run(call, cancellation));
        }
        catch (CallRefusedException e) when (Effect != ToolEffect.None && !DurableSender.MayStillCommit(e))
        {
            throw new NothingDoneException(e.Message, e);
        }
    }

    /// <summary>Describes this tool to the agents' runtime, which then runs it by a given function.</summary>
    public Tool Bind(IChain chain, Func<JsonElement, string, CancellationToken, Task<string>> runAs) =>
        new(name, description, arguments, runAs)
        {
            Effect = Effect,
            IsIdempotent = true,
            Timeout = Effect == ToolEffect.None ? ActTimeout : ActTimeout + (2 * chain.FinalityTimeout),
            MaxJsonBytes = MaxJsonBytes,
            Adapt = adapt,
            Undo = Undo,
        };
}
