using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Content;

namespace Vivim.Social.Feeds;

/// <summary>Whom the persons of this cluster have blocked, for other parts.</summary>
public interface IBlockList
{
    /// <summary>Whether a person has blocked another.</summary>
    Task<bool> IsBlocked(Did person, Did other, CancellationToken cancellation);

    /// <summary>Lists the DIDs that a person has blocked.</summary>
    Task<IReadOnlySet<string>> ListBlocked(Did person, CancellationToken cancellation);
}

/// <inheritdoc/>
internal sealed class BlockList(ContentStores stores) : IBlockList
{
    public async Task<bool> IsBlocked(Did person, Did other, CancellationToken cancellation) =>
        (await ListBlocked(person, cancellation)).Contains(other.ToString());

    public async Task<IReadOnlySet<string>> ListBlocked(Did person, CancellationToken cancellation) =>
        (await stores.Preferences(table => table.ListNames($"{person}", PreferenceKind.Block), cancellation)).ToHashSet();
}
