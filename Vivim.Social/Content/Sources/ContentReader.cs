using System.Buffers;
using System.Collections;
using System.Runtime.CompilerServices;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Takedowns;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Sources;

/// <summary>A node that has sent wrong bytes.</summary>
/// <param name="Reason">The first wrong thing that it sent.</param>
public sealed record RefusedSender(string Node, string Reason)
{
    public override string ToString() => $"{Node}: {Reason}";
}

/// <summary>
/// Reads one file, and passes on only leaves that it has verified. The holders take turns.
/// After a holder has failed once, the reader asks it only for leaves that no other holder sends. Thread-safe.
/// </summary>
public sealed class ContentReader
{
    /// <summary>The leaves that <see cref="Read"/> holds at once. Each takes 1 MiB.</summary>
    public const int Window = 2;

    private readonly Lock gate = new();
    private readonly List<ILeafSource> holders;
    private readonly List<ILeafSource> lastResort;
    private readonly List<RefusedSender> refused;
    private readonly BitArray verified;
    private readonly FileIndex? own;
    private readonly OutsiderFile? foreign;
    private TakedownFilter? takedowns;

    internal ContentReader(
        FileTree tree, IEnumerable<ILeafSource> holders, IEnumerable<ILeafSource> lastResort, List<RefusedSender>? refused = null)
    {
        (Tree, this.holders, this.lastResort, this.refused) = (tree, [.. holders], [.. lastResort], refused ?? []);
        verified = new BitArray(tree.Leaves.Count);
        foreach (var liar in this.holders.FindAll(holder => this.refused.Exists(sender => sender.Node == holder.Name))) Demote(liar);
    }

    /// <summary>Reads this node's own copy. Its leaves were hashed when they came, so their checksums suffice now.</summary>
    internal ContentReader(FileIndex own, LocalSource local, IEnumerable<ILeafSource> lastResort)
        : this(own.Tree, [local], lastResort) => this.own = own;

    /// <summary>Reads a file that only outsiders hold.</summary>
    internal ContentReader(FileTree tree, OutsiderFile foreign)
        : this(tree, [foreign], [])
    {
        this.foreign = foreign;
        IsForeign = true;
    }

    /// <summary>The file's verified tree.</summary>
    public FileTree Tree { get; }

    /// <summary>The nodes that have sent wrong bytes so far.</summary>
    public IReadOnlyList<RefusedSender> Refused
    {
        get
        {
            lock (gate) return [.. refused, .. foreign?.Refused ?? []];
        }
    }

    /// <summary>The number of different leaves that the reader has verified.</summary>
    public int VerifiedLeaves { get; private set; }

    /// <summary>Whether this node itself holds the file.</summary>
    internal bool IsLocal => own is not null;

    /// <summary>Whether no member of the cluster stores the file, so that a pin must copy it.</summary>
    internal bool IsForeign { get; init; }

    /// <summary>Reads leaves in the given order, and fetches ahead. A leaf's bytes are valid until the next leaf is requested.</summary>
    /// <exception cref="CallRefusedException">CONTENT_UNAVAILABLE: no node has sent the right bytes of a leaf.</exception>
    public async IAsyncEnumerable<(int Leaf, ReadOnlyMemory<byte> Bytes)> Read(
        IEnumerable<int> leaves, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var next = leaves.GetEnumerator();
        var ahead = new Queue<(int Leaf, byte[] Buffer, Task Filled)>();
        try
        {
            while (true)
            {
                while (ahead.Count < Window && next.MoveNext())
                {
                    var buffer = ArrayPool<byte>.Shared.Rent(Tree.LeafSize(next.Current));
                    ahead.Enqueue((next.Current, buffer, Fill(next.Current, buffer, stop.Token)));
                }

                if (!ahead.TryPeek(out var first)) yield break;
                await first.Filled;
                yield return (first.Leaf, first.Buffer.AsMemory(0, Tree.LeafSize(first.Leaf)));
                ArrayPool<byte>.Shared.Return(ahead.Dequeue().Buffer);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(ahead.Select(leaf => leaf.Filled)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var leaf in ahead) ArrayPool<byte>.Shared.Return(leaf.Buffer);
        }
    }

    /// <summary>Reads a range of the file, leaf by leaf, as <see cref="Read"/> does. The range must lie within the file.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadRange(
        long offset, long length, [EnumeratorCancellation] CancellationToken cancellation)
    {
        if (length == 0) yield break;
        var first = UnixFs.LeafAt(offset);
        await foreach (var (leaf, bytes) in Read(Enumerable.Range(first, UnixFs.LeafAt(offset + length - 1) - first + 1), cancellation))
        {
            var start = UnixFs.LeafOffset(leaf);
            yield return bytes[(int)Math.Max(0, offset - start)..(int)Math.Min(bytes.Length, offset + length - start)];
        }
    }

    /// <summary>Reads one leaf into an array of its own.</summary>
    /// <exception cref="CallRefusedException">CONTENT_UNAVAILABLE.</exception>
    internal async Task<byte[]> ReadLeaf(int leaf, CancellationToken cancellation)
    {
        var bytes = new byte[Tree.LeafSize(leaf)];
        await Fill(leaf, bytes, cancellation);
        return bytes;
    }

    /// <summary>Makes the reader fail once its file is taken down, since a session can outlast a takedown.</summary>
    internal ContentReader Obey(TakedownFilter filter)
    {
        takedowns = filter;
        return this;
    }

    internal static string WrongLeaf(int leaf) => $"leaf {leaf} does not have its hash";

    internal static CallRefusedException Unavailable(string what, IReadOnlyList<RefusedSender> refused) =>
        ErrorReason.ContentUnavailable.Because(
            $"no node has sent {what}" + (refused.Count == 0 ? "" : $"; refused: {string.Join(", ", refused)}"));

    private async Task Fill(int leaf, byte[] buffer, CancellationToken cancellation)
    {
        takedowns?.RequireReadable(Tree.Cid);
        var into = buffer.AsMemory(0, Tree.LeafSize(leaf));
        foreach (var source in SourcesFor(leaf))
        {
            var sent = await source.Leaf(Tree.Cid, leaf, into, cancellation);
            var isRight = sent == into.Length
                && ((source is LocalSource && own?.IsUnchanged(leaf, into) == true) || Tree.Matches(leaf, into.Span));
            lock (gate) Note(source, leaf, isRight, isWrong: !isRight && sent is not null);
            if (isRight) return;
            await source.Blame(Tree.Cid, leaf, cancellation);
        }

        throw Unavailable($"leaf {leaf} of {Tree.Cid}", Refused);
    }

    private List<ILeafSource> SourcesFor(int leaf)
    {
        lock (gate)
        {
            var turn = holders.Count == 0 ? 0 : leaf % holders.Count;
            return [.. holders.Skip(turn), .. holders.Take(turn), .. lastResort];
        }
    }

    private void Note(ILeafSource source, int leaf, bool isRight, bool isWrong)
    {
        if (isWrong && !refused.Exists(sender => sender.Node == source.Name)) refused.Add(new RefusedSender(source.Name, WrongLeaf(leaf)));
        if (!isRight) Demote(source);
        else if (!verified[leaf]) (verified[leaf], VerifiedLeaves) = (true, VerifiedLeaves + 1);
    }

    private void Demote(ILeafSource source)
    {
        holders.Remove(source);
        lastResort.Remove(source);
        lastResort.Add(source);
    }
}
