using Microsoft.Extensions.AI;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Dialects;
using Vivim.Agents.Ai.Turns;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Workers;

/// <summary>What the assistant is to answer.</summary>
/// <param name="Messages">Oldest first. The user's last message is the question, which rounds of its answer may follow.</param>
/// <param name="Options">The offered tools, the temperature and the output limit.</param>
public sealed record Question(string Instructions, IReadOnlyList<ChatMessage> Messages, ChatOptions Options)
{
    /// <summary>The budget of each prompt. By default, only the request's own size bounds it.</summary>
    public long MaxInputTokens { get; init; } = Settings.AiSettings.MostInputTokens;

    /// <summary>Whose notes the model reads, if anybody's.</summary>
    public string? NotesOwner { get; init; }

    /// <summary>Null if the model is asked only once, and none of its calls runs.</summary>
    public IToolHandler? Tools { get; init; }

    /// <summary>Gets the text as it comes.</summary>
    public Func<string, Task>? OnText { get; init; }

    /// <summary>Gets each answer of the model, before its tools run.</summary>
    public Action<AssistantRound>? OnRound { get; init; }
}

/// <summary>One answer of the model, and what its prompt has left out.</summary>
/// <param name="Receipt">Null if an endless stream was broken off.</param>
public sealed record AssistantRound(ModelAnswer Answer, CallReceipt? Receipt, ContextReport Context, ChatContext Dropped);

/// <summary>Who pays for an answer to a person.</summary>
/// <param name="HasBudget">If false, the embedded model answers.</param>
public sealed record PersonOrder(string Person, CallPurpose Purpose, bool HasBudget)
{
    /// <summary>The model that needs no key, and costs nothing.</summary>
    public const string Embedded = EmbeddedModel.Name;

    /// <summary>Runs once for each attempt, right before its request, and forbids it by throwing.</summary>
    public Func<AiCall, Task>? Permit { get; init; }

    /// <summary>Is told how each attempt has ended, and what it has cost.</summary>
    public Func<AiCall, Task>? OnSettled { get; init; }
}

/// <summary>The node's assistant, for people. Each method refuses with a reason of the section AI. Thread-safe.</summary>
public interface IAssistant
{
    /// <summary>Names the model and the daily budget that all people share. Call it while the node starts.</summary>
    void DeclareBudget(ChatAiOptions options, long dailyMicros);

    /// <summary>Reads what is spent of that budget today, in millionths of a dollar.</summary>
    Task<long> ReadSpent(CancellationToken cancellation);

    /// <summary>Throws AGENTS_STOPPED during the emergency stop. Call it before a model's tool runs.</summary>
    Task RequireNoStop(CancellationToken cancellation);

    /// <summary>Returns the model that would be asked first.</summary>
    Task<string> FindModel(PersonOrder order, CancellationToken cancellation);

    /// <summary>Runs one turn, and returns the model's last answer. Call it from a job of the assistant's workers.</summary>
    Task<ModelAnswer> Answer(PersonOrder order, Question question, CancellationToken cancellation);
}
