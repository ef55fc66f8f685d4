using Google.Protobuf;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Calls;

/// <summary>Who wants a call, and at which models.</summary>
/// <param name="Model">
/// A model, PROVIDER/MODEL, or several of these in the order of fallback, separated by commas. Empty or "auto" lets the node choose.
/// </param>
/// <param name="Caller">The name that the log shows.</param>
public sealed record CallOrder(string Model, string Caller, CallPurpose Purpose)
{
    /// <summary>The longest name of a model.</summary>
    internal const int MaxModelLength = 128;

    private const int MaxModels = 8;

    /// <summary>The virtual key that pays too. <see cref="AiCalls.Authenticate"/> sets it.</summary>
    internal string VirtualKey { get; init; } = "";

    /// <summary>The hash of the secret that the caller has shown.</summary>
    internal ByteString Hash { get; init; } = ByteString.Empty;

    /// <summary>Whose prompt it is, if several share the key. One's failures open no breaker for the others.</summary>
    internal string Principal { get; init; } = "";

    /// <summary>The provider whose default model answers if the order names none. Empty for any.</summary>
    internal string Provider { get; init; } = "";

    /// <summary>The task or the grant that the decision log names.</summary>
    internal string Subject { get; init; } = "";

    internal string Worker { get; init; } = "";

    internal string Agent { get; init; } = "";

    /// <summary>The names of the tools that the model is offered.</summary>
    internal IReadOnlyList<string> Tools { get; init; } = [];

    /// <summary>Runs once for each attempt, right before its request, and forbids it by throwing.</summary>
    internal Func<V1.AiCall, Task>? Permit { get; init; }

    /// <summary>Is told how each attempt has ended, and what it has cost.</summary>
    internal Func<V1.AiCall, Task>? OnSettled { get; init; }

    /// <summary>Empty if the node chooses.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    internal IReadOnlyList<string> Models => Model is "" or "auto" ? []
        : Model.Split(',', MaxModels + 1, StringSplitOptions.TrimEntries) is { Length: <= MaxModels } models && models.All(IsModel) ? models
        : throw ErrorReason.InvalidArgument.Because(
            $"name at most {MaxModels} models, each with 1 to {MaxModelLength} letters, digits, '-', '_', '.', ':' or '/'");

    /// <summary>Some providers put the model into a path, so a name cannot lead out of its folder.</summary>
    internal static bool IsModel(string name) =>
        name.Length is > 0 and <= MaxModelLength && !name.Contains("..", StringComparison.Ordinal)
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or ':' or '/');

    internal V1.AiCall EntryFor(V1.ApiKey key, string model) => new()
    {
        ProviderKey = key.Name,
        VirtualKey = VirtualKey,
        Provider = key.Provider,
        Model = model,
        Worker = Worker,
        Agent = Agent,
        Caller = Caller,
        Purpose = Purpose == CallPurpose.Program ? "" : $"{Purpose}".ToLowerInvariant(),
    };
}
