using System.Text.Json.Nodes;
using Vivim.Ai.Dialects;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Assistants;

/// <summary>Which model a person's assistant calls.</summary>
/// <param name="Provider">Empty for any.</param>
/// <param name="Model">Empty for the default.</param>
/// <param name="TotalDailyMicros">The budget that all people share.</param>
public sealed record AssistantOrder(string Person, string Provider, string Model, long TotalDailyMicros)
{
    /// <summary>The model that needs no key, and costs nothing.</summary>
    public const string Embedded = EmbeddedModel.Name;

    /// <summary>Runs right before each request to a provider, and forbids it by throwing.</summary>
    public Func<AiCall, Task>? Permit { get; init; }

    /// <summary>Is told how each attempt has ended, and what it has cost.</summary>
    public Action<AiCall>? OnSettled { get; init; }
}

/// <summary>A tool that a model wants to run.</summary>
/// <param name="Arguments">What the model has written, which need not be JSON.</param>
public sealed record ModelToolCall(string Name, string Arguments)
{
    /// <summary>The call's id and signature as a JSON object. The provider wants them back in later prompts.</summary>
    public string Echo { get; init; } = "{}";
}

/// <summary>A model's whole answer.</summary>
/// <param name="Echo">A JSON object with further fields of the message that the provider wants back.</param>
/// <param name="IsCut">Whether it has reached the limit of tokens or bytes.</param>
public sealed record ModelAnswer(string Text, IReadOnlyList<ModelToolCall> ToolCalls, string Echo, bool IsCut);

/// <summary>The cluster's models, for people. Each method refuses with a reason of the section AI. Thread-safe.</summary>
public interface IAssistantModels
{
    /// <summary>Returns the model that would be asked first.</summary>
    Task<string> FindModel(AssistantOrder order, CancellationToken cancellation);

    /// <summary>Streams a chat completion.</summary>
    /// <param name="request">In OpenAI's form, without a model.</param>
    /// <param name="onText">Gets the text as it comes.</param>
    Task<ModelAnswer> Complete(
        AssistantOrder order, JsonObject request, Func<string, Task> onText, CancellationToken cancellation);
}
