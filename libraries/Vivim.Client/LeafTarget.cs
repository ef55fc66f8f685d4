using System.Collections;
using Google.Protobuf;
using Vivim.Protocol.Content;

namespace Vivim.Client;

/// <summary>The stream that a download fills, and the bitmap of its verified leaves. Only verified leaves reach the stream.</summary>
internal sealed class LeafTarget(FileTree tree, Stream target, TransferProgress? progress)
{
    private readonly byte[] buffer = new byte[tree.LeafSize(0)];
    private readonly BitArray present = new(tree.Leaves.Count);

    /// <summary>The bitmap of the leaves that the stream has.</summary>
    public ByteString Present => Bitmap.Of(present);

    /// <summary>The leaves that the stream lacks now, in order.</summary>
    public IEnumerable<int> Missing => Bitmap.Missing(Present, present.Length);

    public long MissingBytes { get; private set; } = tree.Size;

    /// <summary>Finds the leaves that the stream already has. It trusts no earlier run, but hashes each leaf.</summary>
    public static async Task<LeafTarget> OpenAsync(
        FileTree tree, Stream target, TransferProgress? progress, CancellationToken cancellationToken)
    {
        var opened = new LeafTarget(tree, target, progress);
        for (var leaf = 0; leaf < tree.Leaves.Count && UnixFs.LeafOffset(leaf) + tree.LeafSize(leaf) <= target.Length; leaf++)
        {
            target.Position = UnixFs.LeafOffset(leaf);
            await target.ReadExactlyAsync(opened.BufferFor(leaf), cancellationToken).ConfigureAwait(false);
            if (tree.Matches(leaf, opened.BufferFor(leaf).Span)) opened.Count(leaf);
        }

        return opened;
    }

    /// <summary>Where the next leaf is collected.</summary>
    public Memory<byte> BufferFor(int leaf) => buffer.AsMemory(0, tree.LeafSize(leaf));

    /// <summary>Writes the collected leaf.</summary>
    /// <returns>False if it does not have its hash.</returns>
    public async Task<bool> TryWriteAsync(int leaf, CancellationToken cancellationToken)
    {
        if (!tree.Matches(leaf, BufferFor(leaf).Span)) return false;
        target.Position = UnixFs.LeafOffset(leaf);
        await target.WriteAsync(BufferFor(leaf), cancellationToken).ConfigureAwait(false);
        Count(leaf);
        return true;
    }

    private void Count(int leaf)
    {
        (present[leaf], MissingBytes) = (true, MissingBytes - tree.LeafSize(leaf));
        progress?.Invoke(tree.Size - MissingBytes, tree.Size);
    }
}
