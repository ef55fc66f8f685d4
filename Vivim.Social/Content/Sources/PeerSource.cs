using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Sources;

/// <summary>Another member's files. This class also writes that node's answers, so that both directions stand side by side.</summary>
internal sealed class PeerSource(string name, PeerId id, ContentPeers peers) : IContentSource
{
    public string Name => name;

    /// <summary>Answers a peer's request from this node's files. The bytes go out unverified, because the receiver verifies them.</summary>
    /// <returns>The body of the answer, or null if this node lacks what the request asks for.</returns>
    public static async Task<ReadOnlyMemory<byte>?> Answer(ContentMessage request, IContentSource local)
    {
        switch (request)
        {
            case { Kind: ContentMessageKind.Holdings or ContentMessageKind.Keep }
                when await local.Inventory(request.Files, request.Kind == ContentMessageKind.Keep, CancellationToken.None) is { } held:
                return new CanonicalWriter().I64(held.SpareBytes).Raw([.. held.Holdings.Select(holding => (byte)holding)]).ToArray();
            case { Kind: ContentMessageKind.Tree, Files: [var file] } when await local.Tree(file, CancellationToken.None) is { } tree:
                return WriteTree(tree);
            case { Kind: ContentMessageKind.Leaf, Files: [var file] }:
                var bytes = GC.AllocateUninitializedArray<byte>(UnixFs.LeafBytes);
                if (await local.Leaf(file, request.Leaf, bytes, CancellationToken.None) is { } read) return bytes.AsMemory(0, read);
                return null;
            default:
                return null;
        }
    }

    /// <summary>Decodes the answer about this many files.</summary>
    /// <exception cref="MalformedException">The bytes are no such answer.</exception>
    public static Inventory ReadInventory(ReadOnlySpan<byte> body, int files)
    {
        var reader = new CanonicalReader(body);
        var inventory = new Inventory(reader.I64(), [.. reader.Raw(files).ToArray().Select(holding => (Holding)holding)]);
        reader.End();
        return inventory.Holdings.All(Enum.IsDefined) ? inventory : throw new MalformedException("an inventory has an unknown holding");
    }

    /// <summary>Encodes the answer about a tree.</summary>
    public static byte[] WriteTree(ClaimedTree tree) =>
        tree.Nodes.Aggregate(new CanonicalWriter().I64(tree.Size), (writer, node) => writer.Bytes(node)).ToArray();

    /// <summary>Decodes the answer about a tree.</summary>
    /// <exception cref="MalformedException">The bytes are no such answer.</exception>
    public static ClaimedTree ReadTree(ReadOnlySpan<byte> body)
    {
        var reader = new CanonicalReader(body);
        var (size, nodes) = (reader.I64(), new List<byte[]>());
        while (reader.Remaining > 0 && nodes.Count <= UnixFs.MaxLinks) nodes.Add(reader.Bytes(FileNode.MaxBytes).ToArray());
        return new ClaimedTree(size, nodes);
    }

    public async Task<Inventory?> Inventory(IReadOnlyList<Cid> files, bool keep, CancellationToken cancellation)
    {
        var answer = await peers.Ask(id, keep ? ContentMessageKind.Keep : ContentMessageKind.Holdings, files, cancellation);
        try
        {
            return answer is { } body ? ReadInventory(body.Span, files.Count) : null;
        }
        catch (MalformedException)
        {
            // One node's nonsense must not fail the question to all. That node counts as silent.
            return null;
        }
    }

    public async Task<ClaimedTree?> Tree(Cid file, CancellationToken cancellation) =>
        await peers.Fetch(id, ContentMessageKind.Tree, file, 0, cancellation) is { } body ? ReadTree(body.Span) : null;

    public async Task<int?> Leaf(Cid file, int leaf, Memory<byte> into, CancellationToken cancellation)
    {
        if (await peers.Fetch(id, ContentMessageKind.Leaf, file, leaf, cancellation) is not { } body) return null;
        body[..Math.Min(body.Length, into.Length)].CopyTo(into);
        return body.Length;
    }

    /// <summary>Asks the member to copy a file from this node at once.</summary>
    /// <returns>Whether it holds the file now, or null if it is silent.</returns>
    public async Task<bool?> Hold(Cid file, TimeSpan timeout, CancellationToken cancellation)
    {
        var answer = await peers.Request(id, new ContentMessage(ContentMessageKind.Wanted, 0, [file]), timeout, cancellation);
        return answer is null ? null : answer.Kind == ContentMessageKind.Answer;
    }

    public Task Blame(Cid file, int leaf, CancellationToken cancellation)
    {
        peers.Tell(id, new ContentMessage(ContentMessageKind.Blame, 0, [file], leaf));
        return Task.CompletedTask;
    }
}
