using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Storage.Content;

namespace Vivim.Social.Content;

/// <summary>Stores the files of a person's posts under that person's quota, for other parts.</summary>
public interface IPostFileStore
{
    /// <summary>Stores and pins a file that is not empty. Storing the same bytes again changes nothing.</summary>
    /// <exception cref="CallRefusedException">STORAGE_QUOTA_EXCEEDED, UPLOADS_LIMITED or DISK_FULL.</exception>
    Task<Cid> Store(Did owner, ReadOnlyMemory<byte> bytes, CancellationToken cancellation);

    /// <summary>Whether the owner has a pin on a file.</summary>
    Task<bool> IsPinned(Did owner, Cid cid, CancellationToken cancellation);

    /// <summary>Reads the first leaf of a file that the owner has pinned, which tells its type and size.</summary>
    /// <exception cref="CallRefusedException">CONTENT_UNKNOWN or CONTENT_UNAVAILABLE.</exception>
    Task<byte[]> ReadStart(Did owner, Cid cid, CancellationToken cancellation);

    /// <summary>Unpins a file that no post will name.</summary>
    Task Release(Did owner, Cid cid, CancellationToken cancellation);
}

/// <inheritdoc/>
internal sealed class PostFileStore(NodeContent content, ContentStores stores) : IPostFileStore
{
    public async Task<Cid> Store(Did owner, ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        var caller = new ContentCaller($"{owner}", Origin: "agents");
        if (bytes.Length <= FileStore.InlineBytes)
        {
            var pin = new Pin(caller.Owner, Cid.Of(CidCodec.Raw, bytes.Span), bytes.Length, PostFiles.PinReason);
            await content.Publisher.Store(caller, pin, bytes.ToArray(), pending: null);
            return pin.Cid;
        }

        var upload = await content.Uploads.Create(
            caller, new((ulong)bytes.Length, Reason: PostFiles.PinReason), cancellation);
        try
        {
            var writer = await content.Uploads.Open(caller, upload.Id, cancellation);
            await writer.Append(0, AsOnePiece(bytes), isAtomic: true);
            return (await content.Uploads.Complete(caller, upload.Id, cancellation)).Cid;
        }
        finally
        {
            // Nobody will resume this session. A completed file and its pin stay.
            await content.Uploads.Abort(caller, upload.Id, CancellationToken.None);
        }
    }

    public Task<bool> IsPinned(Did owner, Cid cid, CancellationToken cancellation) =>
        stores.Claims(claims => claims.Find($"{owner}", cid) is not null, cancellation);

    public async Task<byte[]> ReadStart(Did owner, Cid cid, CancellationToken cancellation)
    {
        if (!await IsPinned(owner, cid, cancellation) || await content.OpenPinned(cid, cancellation) is not { } reader)
        {
            throw ErrorReason.ContentUnknown.Because($"{cid} is not among the files that {owner} has stored here");
        }

        return await reader.ReadLeaf(0, cancellation);
    }

    public Task Release(Did owner, Cid cid, CancellationToken cancellation) =>
        content.Posts.Release(owner, [cid], cancellation);

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> AsOnePiece(ReadOnlyMemory<byte> bytes)
    {
        yield return bytes;
    }
}
