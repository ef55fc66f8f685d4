using Vivim.Protocol.Content;

namespace Vivim.Social.Content;

/// <summary>
/// Withholds the files of deleted posts and accounts, and of replaced revisions and profiles, until they are freed. That
/// cannot happen at once, because the author may just have uploaded the same bytes for a new post, or may restore the
/// account. A file that anybody else has pinned is still served. Thread-safe.
/// </summary>
internal sealed class DeletedFiles(ContentStores stores)
{
    /// <summary>A file with more pins counts as wanted, whoever has made them.</summary>
    private const int MaxOwners = 16;

    /// <summary>Tells whether somebody has withdrawn a file in such a way. The feeds know that, and set it when they start.</summary>
    public Func<Cid, CancellationToken, Task<bool>>? IsWithdrawn { get; set; }

    /// <summary>Tells whether all of some owners have deleted their accounts. The feeds set it too.</summary>
    public Func<List<string>, CancellationToken, Task<bool>> AreDeleted { get; set; } = (_, _) => Task.FromResult(false);

    /// <summary>Whether the cluster must act as if it lacked a file.</summary>
    public async Task<bool> IsWithheld(Cid file, CancellationToken cancellation)
    {
        if (IsWithdrawn is not { } isWithdrawn || !await isWithdrawn(file, cancellation)) return false;
        var owners = await stores.Claims(claims => claims.ListOwners(file, MaxOwners), cancellation);
        return owners.Count == 0 || (owners.Count < MaxOwners && await AreDeleted(owners, cancellation));
    }
}
