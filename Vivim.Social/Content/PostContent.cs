using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content;

/// <summary>The files of posts, for the projections.</summary>
internal interface IPostContent
{
    /// <summary>Reads the verified bytes of a document from any node of the cluster.</summary>
    /// <exception cref="CallRefusedException">No node delivers it now. The message says who was asked.</exception>
    /// <exception cref="MalformedException">The file is too large to be a document.</exception>
    Task<byte[]> ReadDocument(Cid cid, CancellationToken cancellation);

    /// <summary>Removes the pins that an author has made for these files of a deleted post.</summary>
    Task Release(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation);

    /// <summary>
    /// Takes a release back. An author may upload a file for a new post just before the node releases it for a deleted one.
    /// </summary>
    Task Keep(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation);
}

/// <inheritdoc/>
internal sealed class PostContent(ContentStores stores, ContentSources sources) : IPostContent
{
    public async Task<byte[]> ReadDocument(Cid cid, CancellationToken cancellation)
    {
        if (await stores.Disk.Run(() => stores.Files.ReadInline(cid), cancellation) is { } own && Cid.Of(CidCodec.Raw, own) == cid)
            return own;
        // The pin tells the size. So a post that names nothing, or a large file, costs no question to other nodes.
        var size = await stores.Claims(claims => claims.WantedSize(cid), cancellation)
            ?? throw ErrorReason.ContentUnknown.Because($"asked the pins of this cluster, and nobody has pinned {cid}");
        if (size > Document.MaxSize) throw new MalformedException($"a document has at most {Document.MaxSize} bytes, not {size}");
        var reader = await sources.Open(cid, cancellation);
        return await reader.Read([0], cancellation).Select(leaf => leaf.Bytes.ToArray()).SingleAsync(cancellation);
    }

    public Task Release(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation) => stores.Claims(
        claims => files.ToList().ForEach(file => claims.RemoveForPost($"{author}", file, stores.Settings.Grace)), cancellation);

    public Task Keep(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation) =>
        stores.Claims(claims => files.ToList().ForEach(file => claims.RestoreForPost($"{author}", file)), cancellation);
}
