using System.Collections.Immutable;
using Vivim.Protocol.Keys;

namespace Vivim.Social.Feeds;

/// <summary>Lets another part add labelers to those of the setting <c>moderation.labelers</c>.</summary>
public interface IFollowedLabelers
{
    /// <summary>Makes a labeler's past and future labels count, until the node stops. Thread-safe.</summary>
    void Follow(Did labeler);
}

/// <inheritdoc/>
internal sealed class FollowedLabelers(IEnumerable<Did> configured) : IFollowedLabelers
{
    private ImmutableList<Did> all = [.. configured];

    public IReadOnlyList<Did> All => Volatile.Read(ref all);

    public void Follow(Did labeler) =>
        ImmutableInterlocked.Update(ref all, known => known.Contains(labeler) ? known : known.Add(labeler));
}
