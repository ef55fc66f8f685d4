using Vivim.Chain.Queries;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Social.Messaging.Queries;

/// <summary>Persons who have changed their endpoints.</summary>
/// <param name="Next">Where the next page begins.</param>
internal sealed record MovePage(List<string> Persons, EventCursor? Next);

/// <summary>What circles and mailboxes read of the chain. An origin names whose turn a read takes. Thread-safe.</summary>
internal interface IChainState
{
    string ChainId { get; }

    ulong Height { get; }

    /// <summary>The time of the latest block, in milliseconds since 1970.</summary>
    long TimeMs { get; }

    /// <summary>Waits briefly for a height.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">NODE_BEHIND.</exception>
    Task Require(ulong height, CancellationToken cancellation);

    /// <summary>Reads identities, and the height at which they hold.</summary>
    Task<(IReadOnlyList<FoundIdentity> Identities, ulong Height)> FindIdentities(
        string origin, IEnumerable<Did> persons, CancellationToken cancellation);

    /// <summary>Whether the node can show that a key has once been a person's signing key or device.</summary>
    Task<bool> HasHadKey(string origin, Did person, PublicKey key, CancellationToken cancellation);

    /// <summary>Reads values of the state, with null for an absent one.</summary>
    Task<List<byte[]?>> Read(string origin, IEnumerable<byte[]> keys, CancellationToken cancellation);

    /// <summary>Returns null if the node cannot list the events from there on.</summary>
    Task<MovePage?> ListMoves(string origin, EventCursor from, int limit, CancellationToken cancellation);
}

/// <summary>Reads that every <see cref="IChainState"/> has.</summary>
internal static class ChainStateReads
{
    public static async Task<uint> ReadRulesVersion(this IChainState chain, string origin, CancellationToken cancellation) =>
        await chain.Read(origin, [StateKey.RulesVersion], cancellation) is [{ } version] ? new CanonicalReader(version).U32() : 1;
}

/// <inheritdoc/>
internal sealed class ChainState(IChain chain) : IChainState
{
    private static readonly EventFilter Moves = new([], [LedgerEventType.EndpointsSet]);

    public string ChainId => chain.Genesis.ChainId;

    public ulong Height => chain.State.Height;

    public long TimeMs => chain.Blocks.TimeOf(Height);

    public Task Require(ulong height, CancellationToken cancellation) => chain.Blocks.Require(height, cancellation);

    public async Task<(IReadOnlyList<FoundIdentity> Identities, ulong Height)> FindIdentities(
        string origin, IEnumerable<Did> persons, CancellationToken cancellation)
    {
        var (identities, height, _) = await chain.Identities.Find(origin, persons, prove: false, cancellation);
        return (identities, height);
    }

    public async Task<bool> HasHadKey(string origin, Did person, PublicKey key, CancellationToken cancellation)
    {
        for (var from = 0U; ;)
        {
            var page = (await chain.Identities.KeyLog(origin, person, from, prove: false, cancellation)).Value;
            if (page.Entries.Any(entry => entry.Keys.SigningKey == key)) return true;
            if (!page.HasMore) break;
            from += (uint)page.Entries.Count;
        }

        var filter = new EventFilter([person], [LedgerEventType.DeviceAdded, LedgerEventType.DeviceRemoved], [Did.OfKey(key)]);
        for (var from = default(EventCursor); ;)
        {
            try
            {
                var page = await chain.Events.Page(origin, filter, from, 1, cancellation);
                if (page.Events.Count > 0 || !page.HasMore) return page.Events.Count > 0;
                from = page.Next;
            }
            catch (EventsPrunedException e)
            {
                from = new EventCursor(e.Oldest, 0);
            }
        }
    }

    public async Task<List<byte[]?>> Read(string origin, IEnumerable<byte[]> keys, CancellationToken cancellation) =>
        (await chain.State.Get(origin, [.. keys], cancellation)).Value;

    public async Task<MovePage?> ListMoves(string origin, EventCursor from, int limit, CancellationToken cancellation)
    {
        try
        {
            var page = await chain.Events.Page(origin, Moves, from, limit, cancellation);
            return new MovePage([.. page.Events.Select(item => item.Event!.Actor.ToString()).Distinct()], page.Next);
        }
        catch (Exception e) when (e is EventsPrunedException or CursorInFutureException)
        {
            return null;
        }
    }
}
