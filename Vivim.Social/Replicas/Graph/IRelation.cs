using Vivim.Ledger.Events;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Social.Replicas.Graph;

/// <summary>A table of the projection that peers compare as one set.</summary>
internal interface IRelation
{
    /// <summary>How packets name the set.</summary>
    bool IsOfFriendships { get; }

    /// <summary>The last height whose events the projection has applied. Null while it is being built.</summary>
    ulong? Height { get; }

    /// <summary>The events that change the table.</summary>
    EventFilter Events { get; }

    /// <summary>Pages through all rows.</summary>
    IAsyncEnumerable<IEnumerable<GraphEdge>> ReadAll(CancellationToken cancellation);

    /// <summary>Tells a builder what the rows were before an event.</summary>
    void Undo(LedgerEvent happened, EdgeSet.Builder builder);

    /// <summary>Lists the rows that a key of the state can stand for, or none for a key of something else.</summary>
    IEnumerable<GraphEdge> ListEdges(byte[] key);

    /// <summary>Writes what the state said at a height.</summary>
    /// <returns>The facts that were wrong. Null if the projection is past that height.</returns>
    Task<IReadOnlyList<SocialFact>?> TryRepair(
        IEnumerable<SocialFact> facts, ulong height, CancellationToken cancellation);
}
