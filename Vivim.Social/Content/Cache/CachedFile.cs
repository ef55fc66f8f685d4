using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content.Cache;

/// <summary>One reader's source of a public file: the cache, and outsiders for the leaves that it lacks. Thread-safe.</summary>
/// <param name="authors">Null to ask no outsider.</param>
/// <param name="upstream">The file at outsiders, if it is open already.</param>
internal sealed class CachedFile(PublicFiles files, FileTree tree, IReadOnlyList<Did>? authors, ContentReader? upstream)
    : ILeafSource
{
    private volatile ContentReader? holders = upstream;

    public string Name => "cache";

    public ContentReader CreateReader() => new(tree, [this], [], [.. holders?.Refused ?? []]) { IsForeign = true };

    public async Task<int?> Leaf(Cid file, int leaf, Memory<byte> into, CancellationToken cancellation)
    {
        var bytes = await files.ReadLeaf(tree, leaf, cancellation);
        if (bytes is null)
        {
            bytes = await Fetch(leaf, cancellation);
            if (bytes is null) return null;
            await files.KeepLeaf(tree, leaf, bytes, cancellation);
        }

        bytes.CopyTo(into);
        return bytes.Length;
    }

    /// <summary>Does nothing, because <see cref="Leaf"/> sends only verified bytes.</summary>
    public Task Blame(Cid file, int leaf, CancellationToken cancellation) => Task.CompletedTask;

    private async Task<byte[]?> Fetch(int leaf, CancellationToken cancellation)
    {
        try
        {
            if (holders is { } known) return await known.ReadLeaf(leaf, cancellation);
        }
        catch (CallRefusedException)
        {
            // A long download outlasts connections, and the copies in other caches.
        }

        if (authors is null || await files.Search(tree.Cid, authors, cancellation) is not { } found) return null;
        holders = found;
        return await found.ReadLeaf(leaf, cancellation);
    }
}
