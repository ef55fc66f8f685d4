using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content;

/// <summary>The files of posts, for the projections.</summary>
internal interface IPostContent
{
    /// <summary>Reads the verified bytes of documents from this node's own store, in order. A document that it lacks has null.</summary>
    Task<List<byte[]?>> ReadOwn(IReadOnlyList<Cid> documents, CancellationToken cancellation);

    /// <summary>Reads the verified bytes of a document from any node within reach.</summary>
    /// <returns>Null if nobody in this cluster has pinned it, and no outsider has it.</returns>
    /// <exception cref="CallRefusedException">No node delivers it now. The message says who was asked.</exception>
    /// <exception cref="MalformedException">The file is too large to be a document.</exception>
    Task<byte[]?> Fetch(Cid cid, Did? author, Reach reach, CancellationToken cancellation);

    /// <summary>Whether <see cref="Release"/> would remove a pin.</summary>
    Task<bool> IsAnyPinned(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation);

    /// <summary>Removes the pins that an author has made to publish these files.</summary>
    Task Release(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation);

    /// <summary>
    /// Takes a release back. An author may upload a file for a new post just before the node releases it for an earlier one.
    /// </summary>
    Task Keep(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation);
}

/// <inheritdoc/>
internal sealed class PostContent(ContentStores stores, ContentSources sources) : IPostContent
{
    public Task<List<byte[]?>> ReadOwn(IReadOnlyList<Cid> documents, CancellationToken cancellation) => stores.Disk.Run(
        () => documents.Select(cid => stores.Files.ReadInline(cid) is { } own && Cid.Of(CidCodec.Raw, own) == cid ? own : null).ToList(),
        cancellation);

    public async Task<byte[]?> Fetch(Cid cid, Did? author, Reach reach, CancellationToken cancellation)
    {
        // The pin tells the size. So a post that names nothing, or a large file, costs no survey and no leaf.
        if (await stores.Claims(claims => claims.WantedSize(cid), cancellation) is not { } size)
            return await sources.Outsiders.ReadDocument(cid, author, reach, cancellation);
        if (size > Document.MaxSize) throw new MalformedException($"a document has at most {Document.MaxSize} bytes, not {size}");
        return await (await sources.Open(cid, reach, cancellation)).ReadLeaf(0, cancellation);
    }

    public Task<bool> IsAnyPinned(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation) => stores.Claims(
        claims => files.Any(file => PostFiles.IsPublishing(claims.Find($"{author}", file)?.Reason)), cancellation);

    public Task Release(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation) => stores.Claims(
        claims => files.ToList().ForEach(file => claims.RemoveForPost($"{author}", file, stores.Settings.Grace)), cancellation);

    public Task Keep(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation) =>
        stores.Claims(claims => files.ToList().ForEach(file => claims.RestoreForPost($"{author}", file)), cancellation);
}
