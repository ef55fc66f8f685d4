using Vivim.Protocol.Content;

namespace Vivim.Social.Content.Sources;

/// <summary>
/// The documents that this node's feeds show, as files of one leaf. They may be the last copies once their author's
/// operator is gone. They count as no replica, since the feeds can be rebuilt. Thread-safe.
/// </summary>
internal sealed class FeedTexts : ILeafSource
{
    public string Name => "feeds";

    /// <summary>Looks a document up. The feeds set it when they start.</summary>
    public Func<Cid, CancellationToken, Task<byte[]?>>? Find { get; set; }

    /// <summary>The verified bytes of a document, or null.</summary>
    public async Task<byte[]?> Read(Cid file, CancellationToken cancellation)
    {
        if (file.Codec != CidCodec.Raw || Find is not { } find) return null;
        return await find(file, cancellation) is { } bytes && Cid.Of(CidCodec.Raw, bytes) == file ? bytes : null;
    }

    public async Task<int?> Leaf(Cid file, int leaf, Memory<byte> into, CancellationToken cancellation)
    {
        var bytes = await Read(file, cancellation);
        bytes?.CopyTo(into);
        return bytes?.Length;
    }

    /// <summary>Does nothing, because <see cref="Leaf"/> sends only verified bytes.</summary>
    public Task Blame(Cid file, int leaf, CancellationToken cancellation) => Task.CompletedTask;
}
