using Vivim.Protocol.Content;

namespace Vivim.Social.Content;

/// <summary>
/// Withholds the files of deleted posts until the gc frees them. They cannot be freed at once, because the author may
/// just have uploaded the same bytes for a new post. A file that anybody has pinned is still served. Thread-safe.
/// </summary>
internal sealed class DeletedFiles(ContentStores stores)
{
    /// <summary>Tells whether a deleted post names a file. The feeds know that, and set it when they start.</summary>
    public Func<Cid, CancellationToken, Task<bool>>? IsOfDeletedPost { get; set; }

    /// <summary>Whether the cluster must act as if it lacked a file.</summary>
    public async Task<bool> IsWithheld(Cid file, CancellationToken cancellation) =>
        IsOfDeletedPost is { } isOfDeletedPost
        && await isOfDeletedPost(file, cancellation)
        && await stores.Claims(claims => claims.WantedSize(file), cancellation) is null;
}
