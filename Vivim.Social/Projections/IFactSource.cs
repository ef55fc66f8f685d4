using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Social.Projections;

/// <summary>The facts that some events have changed. A fact has its latest value, which may be newer than its event.</summary>
/// <param name="Next">The cursor after these events.</param>
internal sealed record FactBatch(IReadOnlyList<SocialFact> Facts, EventCursor Next);

/// <summary>The chain, as a projection sees it.</summary>
internal interface IFactSource
{
    /// <summary>The last committed height that the node has announced.</summary>
    ulong Height { get; }

    /// <summary>The last height of which a caller may have a receipt. It is ahead of <see cref="Height"/> for a moment.</summary>
    ulong StoredHeight { get; }

    /// <summary>Returns the heights that the last so many slots have had.</summary>
    ulong CountHeights(ulong slots) => slots;

    Task WaitAbove(ulong height, CancellationToken cancellation);

    /// <summary>Reads the times of blocks, in milliseconds since 1970. A block that the node lacks has 0.</summary>
    /// <param name="origin">Whose turn the read takes.</param>
    Task<Dictionary<ulong, long>> ReadTimes(string origin, IEnumerable<ulong> heights, CancellationToken cancellation);

    /// <summary>Whether this node has the blocks that the others have.</summary>
    Task<bool> IsLevel(CancellationToken cancellation);

    /// <summary>Pages through all facts of the state, while the chain goes on.</summary>
    /// <returns>Each page, with the height at which its last fact was read.</returns>
    IAsyncEnumerable<(IReadOnlyList<SocialFact> Facts, ulong Height)> Copy(CancellationToken cancellation);

    /// <summary>Reads some events from a cursor on.</summary>
    /// <returns>Null if the node does not have that cursor, as after a snapshot or a restored backup.</returns>
    Task<FactBatch?> Changes(EventCursor from, CancellationToken cancellation);
}
