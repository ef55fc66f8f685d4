using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Keys;

namespace Vivim.Agents.Ai.Turns;

/// <summary>What a <see cref="BudgetedChatClient"/> needs of its node.</summary>
internal sealed record ModelAccess(AiCalls Calls, DailyBudgets Budgets, Allocations Allocations);

/// <summary>One call of a model: what it has said, and what that has cost.</summary>
/// <param name="Receipt">Null if an endless stream was broken off.</param>
internal sealed record ModelRound(ModelAnswer Answer, CallReceipt? Receipt);

/// <summary>The chat client of assistants and agents. Its calls pass the gate, and the order's keys pay for them.</summary>
internal sealed class BudgetedChatClient(ModelAccess models, CallOrder order) : IChatClient
{
    /// <summary>If set, the provider is asked to stream, and this gets the text as it comes.</summary>
    public Func<string, Task>? OnText { get; init; }

    /// <summary>Runs before each call. It returns the messages to send, or forbids the call by throwing.</summary>
    public Func<IReadOnlyList<ChatMessage>, CancellationToken, Task<IReadOnlyList<ChatMessage>>>? Prepare { get; init; }

    /// <summary>Runs after each call, and before its tools.</summary>
    public Action<ModelRound>? OnRound { get; init; }

    /// <summary>Calls the model once.</summary>
    public async Task<ModelRound> Complete(
        IReadOnlyList<ChatMessage> messages, ChatOptions? options, CancellationToken cancellation)
    {
        if (Prepare is not null) messages = await Prepare(messages, cancellation);
        await models.Budgets.Apply(order.VirtualKey, cancellation);
        using var call = new ChatCompletionCall(ChatMapper.CreateRequest(messages, options, isStream: OnText is not null));
        var steps = models.Calls.Run(order, call, cancellation);
        var round = OnText is null ? await ReadWhole(steps) : await ReadStream(steps, OnText);
        if (round.Receipt is { } receipt) await models.Allocations.MoveIfExhausted(receipt, cancellation);
        OnRound?.Invoke(round);
        return round;
    }

    public async Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        new((await Complete([.. messages], options, cancellationToken)).Answer.ToMessage());

    /// <summary>Yields the answer once it is whole. <see cref="OnText"/> gets it sooner.</summary>
    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages,
        ChatOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var response = await GetResponseAsync(messages, options, cancellationToken);
        foreach (var update in response.ToChatResponseUpdates()) yield return update;
    }

    public object? GetService(Type serviceType, object? serviceKey = null) =>
        serviceKey is null && serviceType.IsInstanceOfType(this) ? this : null;

    public void Dispose()
    {
        // The connections belong to the node.
    }

    private static async Task<ModelRound> ReadWhole(IAsyncEnumerable<CallEvent> events)
    {
        var steps = await events.ToListAsync();
        var answer = ChatMapper.ReadAnswer(steps.OfType<FrameReady>().Single().Frame.Data);
        return new ModelRound(answer, steps.OfType<CallSettled>().Single().Receipt);
    }

    private static async Task<ModelRound> ReadStream(IAsyncEnumerable<CallEvent> steps, Func<string, Task> onText)
    {
        var answer = new StreamedAnswer();
        CallReceipt? receipt = null;
        await foreach (var step in steps)
        {
            if (step is CallSettled settled) receipt = settled.Receipt;
            if (step is FrameReady ready && answer.Add(ready.Frame.Data) is { Length: > 0 } text) await onText(text);
            if (answer.IsFull) break;
        }

        return new ModelRound(answer.Finish(), receipt);
    }
}
