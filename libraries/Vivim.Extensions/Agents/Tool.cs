using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Protocol.V1;

namespace Vivim.Extensions;

/// <summary>Something that a model may have the node do.</summary>
/// <param name="Arguments">A JSON Schema 2020-12 for the arguments.</param>
/// <param name="Run">
/// Takes the arguments and the idempotency key, and returns JSON.
/// It throws <see cref="NothingDoneException"/> if it is sure that it has had no effect.
/// </param>
public sealed record Tool(
    string Name, string Description, JsonElement Arguments, Func<JsonElement, string, CancellationToken, Task<string>> Run)
{
    /// <summary>The longest name that all providers take.</summary>
    public const int MaxNameLength = 64;

    internal const int DefaultMaxJsonBytes = 64 << 10;

    /// <summary>A JSON Schema 2020-12 for the result. By default any JSON fits.</summary>
    public JsonElement Result { get; init; } = JsonElement.Parse("true");

    /// <summary>The most bytes of the arguments, and of the result.</summary>
    public int MaxJsonBytes { get; init; } = DefaultMaxJsonBytes;

    /// <summary>How long a run may take, before it is cancelled.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether a second run with the same key does no harm. Otherwise an operator decides after a crash.</summary>
    public bool IsIdempotent { get; init; }

    /// <summary>Determines from which autonomy level on an agent may call the tool alone.</summary>
    public ToolEffect Effect { get; init; } = ToolEffect.Irreversible;

    /// <summary>The argument that names what the tool acts on. If empty, all arguments together do.</summary>
    public string TargetArgument { get; init; } = "";

    /// <summary>The argument that only explains the act, if any. Calls that differ in nothing else are the same act.</summary>
    public string CommentArgument { get; init; } = "";

    /// <summary>The tool that contradicts this one on the same target, if any. One of the two names the other.</summary>
    public string Opposite { get; init; } = "";

    /// <summary>Rewrites arguments that do not fit, such as one under another name. It refuses by throwing.</summary>
    public Action<JsonObject>? Adapt { get; init; }

    /// <summary>
    /// Checks a model's proposal beyond the schema, so that the model can correct it, and nobody is asked to approve
    /// what must fail. It refuses by throwing, and has no effect.
    /// </summary>
    public Func<JsonElement, CancellationToken, Task>? Screen { get; init; }

    /// <summary>Takes a run's arguments and result, and returns the call that undoes or compensates it, if any.</summary>
    public Func<JsonElement, JsonElement, ToolCall?>? Undo { get; init; }

    /// <summary>
    /// Takes a run's arguments and result, and returns what is still wrong, or null if the act has worked.
    /// An agent asks repeatedly for up to <see cref="VerifyTimeout"/>, and then rolls the act back.
    /// </summary>
    public Func<JsonElement, JsonElement, CancellationToken, Task<string?>>? Verify { get; init; }

    /// <summary>
    /// The trial in which an act must show that it has worked. An interrupted trial is a failed one. Without a trial, the act
    /// has <see cref="Timeout"/>.
    /// </summary>
    public TimeSpan? VerifyTimeout { get; init; }

    /// <summary>Whether it fails whenever another operator is away, so that a failure teaches nothing about the tool.</summary>
    public bool DependsOnOthers { get; init; }

    /// <summary>Takes a call's arguments, and returns why it needs a person at every autonomy level, or null.</summary>
    public Func<JsonElement, string?>? FindApprovalReason { get; init; }
}
