using Akka.Actor;
using Vivim.Actors.Dispatch;
using Vivim.Chain.Ledger;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Queries;

/// <summary>What was read of the state after one height.</summary>
/// <param name="Proof">Of every key that was read for the value; null where none was asked for.</param>
public sealed record StateAnswer<T>(T Value, ulong Height, ProofFile? Proof);

/// <summary>Reads the state on the ledger's thread, in turns between callers.</summary>
/// <param name="shared">The ledger's <see cref="NodeLedger.Shared"/>.</param>
public sealed class StateReads(IActorRef ledger, CallerTurns turns, SharedValues? shared = null)
{
    /// <summary>Reads the latest state, without the ledger if the same values were read before. For what every call asks.</summary>
    /// <param name="read">Must cope with absent values, and may run twice.</param>
    internal Task<StateAnswer<T>> ReadShared<T>(string caller, Func<IStateReader, T> read, CancellationToken cancellation) =>
        shared is not null && shared.TryRead(read, out var value, out var height)
            ? Task.FromResult(new StateAnswer<T>(value, height, Proof: null))
            : Read(caller, prove: false, state => state.ReadAndShare(read), cancellation);

    /// <param name="prove">Reads the last certified state and proves it; else reads the latest.</param>
    /// <exception cref="CallRefusedException">NOT_YET_CERTIFIED.</exception>
    internal async Task<StateAnswer<T>> Read<T>(string caller, bool prove, Func<StateView, T> read, CancellationToken cancellation)
    {
        try
        {
            // A caller who leaves keeps its turn until the ledger has answered, so that no reads pile up before the ledger.
            return await turns.Run(
                caller, () => ledger.Read(at => new StateView(at, prove).Answer(read), CancellationToken.None), cancellation);
        }
        catch (ProofPrunedException)
        {
            throw ErrorReason.NotYetCertified.Because();
        }
    }
}

/// <summary>
/// The state for one query. It remembers the keys that the query reads, so a proof covers exactly what the answer rests on.
/// </summary>
internal sealed class StateView(NodeLedger ledger, bool prove) : IStateReader
{
    private readonly List<byte[]> keys = [];

    public ChainTip Tip => ledger.Tip;

    /// <summary>The latest state, for what an answer tells beside its proof.</summary>
    public IStateReader Unproven => ledger.State;

    public byte[]? Get(byte[] key)
    {
        keys.Add(key);
        return prove ? ledger.GetCertified(key) : ledger.State.Get(key);
    }

    /// <summary>Keys and values with a prefix after a key, ascending.</summary>
    public (List<KeyValuePair<byte[], byte[]>> Rows, bool HasMore) Page(byte[] prefix, byte[] after, int size)
    {
        var found = ledger.Range(prefix, after, size + 1, prove);
        var rows = found.Take(size).ToList();
        keys.AddRange(rows.Select(row => row.Key));
        return (rows, found.Count > size);
    }

    /// <inheritdoc cref="NodeLedger.ReadAndShare"/>
    public T ReadAndShare<T>(Func<IStateReader, T> read) => ledger.ReadAndShare(read);

    /// <inheritdoc cref="NodeLedger.Simulate"/>
    public ExecutionResult Simulate(Transaction transaction, long timeMs) => ledger.Simulate(transaction, timeMs);

    public StateAnswer<T> Answer<T>(Func<StateView, T> read)
    {
        var height = prove ? ledger.CertifiedHeight ?? throw ErrorReason.NotYetCertified.Because() : Tip.Height;
        return new StateAnswer<T>(read(this), height, prove ? ledger.Prove(keys) : null);
    }
}
