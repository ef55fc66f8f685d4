using Vivim.Chain.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Protocol.Proofs;

namespace Vivim.Chain.Queries;

/// <summary>Reads the state by its keys, for parts that build their own projections of it.</summary>
public sealed class StateQuery(StateReads reads, HeightSignal heights, TimeProvider clock)
{
    /// <summary>The last height that this node has committed.</summary>
    public ulong Height => heights.Current;

    /// <inheritdoc cref="HeightSignal.NextSlot"/>
    public ulong NextSlot => heights.NextSlot;

    /// <inheritdoc cref="HeightSignal.CountHeights"/>
    public ulong CountHeights(ulong slots) => heights.CountHeights(slots);

    /// <summary>Completes when this node has committed a later height.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">NOT_READY: the node stops.</exception>
    public Task WaitAbove(ulong height, CancellationToken cancellation) => heights.WaitAbove(height, cancellation);

    /// <summary>As <see cref="WaitAbove(ulong, CancellationToken)"/>, for a limited time.</summary>
    /// <returns>False if the time was over first.</returns>
    public Task<bool> WaitAbove(ulong height, TimeSpan timeout, CancellationToken cancellation) =>
        heights.Passes(height, timeout, clock, cancellation);

    /// <summary>Runs a short read of the latest state. It runs on the ledger's thread, and must not keep the state.</summary>
    public Task<StateAnswer<T>> Read<T>(string caller, Func<IStateReader, ChainTip, T> read, CancellationToken cancellation) =>
        reads.Read(caller, prove: false, state => read(state.Unproven, state.Tip), cancellation);

    /// <summary>Runs a short read. With <paramref name="prove"/>, it reads the certified state and proves every key read.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">NOT_YET_CERTIFIED.</exception>
    public Task<StateAnswer<T>> Read<T>(string caller, bool prove, Func<IStateReader, T> read, CancellationToken cancellation) =>
        reads.Read(caller, prove, read, cancellation);

    /// <summary>The latest values of some keys, in order. An absent key has null.</summary>
    public Task<StateAnswer<List<byte[]?>>> Get(string caller, IReadOnlyList<byte[]> keys, CancellationToken cancellation) =>
        reads.Read(caller, prove: false, state => keys.Select(state.Get).ToList(), cancellation);

    /// <summary>Proves the values of some keys in the last certified state.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">NOT_YET_CERTIFIED.</exception>
    public async Task<ProofFile?> Prove(string caller, IReadOnlyList<byte[]> keys, CancellationToken cancellation) =>
        (await reads.Read(caller, prove: true, state => keys.Select(state.Get).ToList(), cancellation)).Proof;

    /// <summary>The latest rows whose keys have a prefix and come after a key, ascending.</summary>
    public Task<StateAnswer<List<KeyValuePair<byte[], byte[]>>>> Range(
        string caller, byte[] prefix, byte[] after, int limit, CancellationToken cancellation) =>
        reads.Read(caller, prove: false, state => state.Page(prefix, after, limit).Rows, cancellation);
}
