using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Sync.Documents;

/// <summary>A live operation of an entry.</summary>
/// <param name="Value">Null for a removal.</param>
public sealed record Write(Hash256 Id, ulong Clock, string? Value);

/// <summary>How concurrent writes are decided.</summary>
/// <param name="Losers">The best first.</param>
public sealed record Outcome(Write Winner, IReadOnlyList<Write> Losers, ResolutionRule Rule)
{
    /// <summary>Whether a loser says something else than the winner.</summary>
    public bool IsConflict => Losers.Any(loser => loser.Value != Winner.Value);
}

/// <summary>Decides between concurrent writes, with the same result on every replica.</summary>
public static class ConflictCore
{
    /// <summary>A value wins over a removal. Then the higher clock wins, and then the higher id.</summary>
    /// <param name="writes">At least one, in any order.</param>
    public static Outcome Resolve(IEnumerable<Write> writes)
    {
        var latestFirst = writes.OrderByDescending(write => write.Clock).ThenByDescending(write => write.Id).ToList();
        var ranked = latestFirst.OrderBy(write => write.Value is null).ToList();
        var rule = ranked[0] == latestFirst[0] ? ResolutionRule.Latest : ResolutionRule.ValueOverRemoval;
        return new Outcome(ranked[0], ranked[1..], rule);
    }
}
