using Akka.Actor;
using Microsoft.Extensions.Logging;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Budgets;

/// <summary>A node's way to the keys: commands go to their entities, and reads come from a recent copy of the table. Thread-safe.</summary>
/// <param name="region">Returns the shard region of the keys.</param>
internal sealed class KeyLedger(Func<IActorRef> region, AiStores stores, KeyWitness witness, TimeProvider clock, ILogger log)
{
    /// <summary>How old the copy may be from which a call chooses its keys. The entities decide, so an old copy permits nothing.</summary>
    private static readonly TimeSpan CopyAge = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(5);

    /// <summary>An outcome is offered for about a minute, which outlasts the move of an entity from a dead node.</summary>
    private const int SettleAttempts = 10;

    private readonly Lock gate = new();
    private (long Timestamp, Task<IReadOnlyDictionary<string, KeyRecord>> Keys)? copy;

    public long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>All keys by name. Callers share the records, and must not change them.</summary>
    /// <param name="maxAge">How long ago the read may have begun. Null for one second.</param>
    public Task<IReadOnlyDictionary<string, KeyRecord>> Keys(CancellationToken cancellation, TimeSpan? maxAge = null)
    {
        lock (gate)
        {
            if (copy is not { Keys.IsFaulted: false } known || clock.GetElapsedTime(known.Timestamp) >= (maxAge ?? CopyAge))
                copy = known = (clock.GetTimestamp(), Read());
            return known.Keys.WaitAsync(cancellation);
        }
    }

    /// <summary>Sends a command, and returns the key's record once the outcome is durable.</summary>
    /// <exception cref="CallRefusedException">The entity has refused, or NOT_ANSWERED: the outcome is unknown.</exception>
    public async Task<KeyRecord> Send(KeyCommand command, CancellationToken cancellation)
    {
        KeyAnswer answer;
        try
        {
            answer = await region().Ask<KeyAnswer>(command, AnswerLimit, cancellation);
        }
        catch (AskTimeoutException)
        {
            throw ErrorReason.NotAnswered.Because($"the ledger of the key {command.Key} does not answer: try again shortly");
        }

        if (answer.Refusal is { } refusal) throw refusal.ToException();
        witness.See(answer.Record);
        return answer.Record;
    }

    /// <summary>As <see cref="Send"/>, for an operator's change. This node's next call sees the change, and its witness keeps it.</summary>
    public async Task<V1.ApiKey> Change(KeyCommand command, CancellationToken cancellation)
    {
        var record = await Send(command, cancellation);
        lock (gate) copy = null;
        await stores.Run(witness.Save, cancellation);
        return record.Key;
    }

    /// <summary>
    /// Tells a key a call's outcome. Waits for one attempt, and repeats it in the background if it fails.
    /// If no attempt arrives, the call is in doubt after its timeout.
    /// </summary>
    /// <returns>The key afterwards, or null if it has not answered.</returns>
    public async Task<V1.ApiKey?> Settle(string key, V1.AiCall outcome, int attempt = 1)
    {
        try
        {
            return (await Send(new KeyCommand { Key = key, Settle = outcome }, CancellationToken.None)).Key;
        }
        catch (CallRefusedException refusal)
        {
            if (refusal.Reason.IsTemporary && attempt < SettleAttempts) _ = SettleLater(key, outcome, attempt + 1);
            else log.LogWarning("the call {Call} is not settled on the key {Key}: {Cause}", outcome.Id, key, refusal.Message);
            return null;
        }
    }

    private async Task SettleLater(string key, V1.AiCall outcome, int attempt)
    {
        await Task.Delay(TimeSpan.FromSeconds(2), clock, CancellationToken.None);
        await Settle(key, outcome, attempt);
    }

    private Task<IReadOnlyDictionary<string, KeyRecord>> Read() => stores.Run<IReadOnlyDictionary<string, KeyRecord>>(
        () => stores.Keys.List().Select(bytes => KeyRecord.Parser.ParseFrom(bytes)).ToDictionary(record => record.Key.Name),
        CancellationToken.None);
}
