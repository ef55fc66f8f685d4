using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content.Outsiders;

/// <summary>
/// One file that outsiders may hold. It asks one holder for each piece, and the next holder too if the first fails or is slow.
/// It asks strangers only when the protected peers fail or are slow. An outsider that has lied is not asked again. Thread-safe.
/// </summary>
internal sealed class OutsiderFile : ILeafSource
{
    /// <summary>How long one outsider can hold up a piece that another one has.</summary>
    internal static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(2);

    private readonly Lock gate = new();
    private readonly OutsiderClient client;
    private readonly Cid file;

    /// <summary>The outsider that has sent the latest piece comes first.</summary>
    private readonly List<Candidate> candidates;
    private readonly List<RefusedSender> refused = [];
    private FileTree? tree;

    /// <param name="asksToFetch">Whether outsiders that lack the file should fetch it.</param>
    public OutsiderFile(OutsiderClient client, Cid file, List<Outsider> outsiders, bool asksToFetch)
    {
        (this.client, this.file) = (client, file);
        var find = new ContentMessage(ContentMessageKind.Find, 0, [file], asksToFetch ? ContentMessage.IfMissing : 0);
        candidates = outsiders.ConvertAll(outsider => new Candidate(outsider, () => client.Request(outsider, find, default)));
    }

    public string Name => "outsiders";

    /// <summary>The outsiders that have sent wrong bytes so far.</summary>
    public List<RefusedSender> Refused
    {
        get
        {
            lock (gate) return [.. refused];
        }
    }

    /// <summary>Whether all protected peers lack the file. A stranger cannot make an unknown file seem to exist.</summary>
    public bool IsUnknown { get; private set; }

    /// <summary>Finds a holder and verifies its tree. Call this before <see cref="Leaf"/>.</summary>
    /// <returns>Null if no outsider has sent the tree.</returns>
    public async Task<FileTree?> Open(CancellationToken cancellation)
    {
        var asked = candidates.FindAll(candidate => candidate.Outsider.IsProtected);
        asked.ForEach(candidate => candidate.Ask());
        var kind = file.Codec == CidCodec.DagPb ? ContentMessageKind.Tree : ContentMessageKind.Leaf;
        tree = await First(new ContentMessage(kind, 0, [file]), VerifyTree, cancellation);
        IsUnknown = asked.TrueForAll(candidate => candidate.Said == ContentMessageKind.Nothing);
        return tree;
    }

    public async Task<int?> Leaf(Cid file, int leaf, Memory<byte> into, CancellationToken cancellation)
    {
        var answer = await First(
            new ContentMessage(ContentMessageKind.Leaf, 0, [file], leaf),
            sent => tree!.Matches(leaf, sent.Body.Span) ? sent : throw new MalformedException(ContentReader.WrongLeaf(leaf)),
            cancellation);
        answer?.Body.CopyTo(into);
        return answer?.Body.Length;
    }

    /// <summary>Does nothing, because <see cref="Leaf"/> has already penalized each outsider that sent wrong bytes.</summary>
    public Task Blame(Cid file, int leaf, CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>Only the leaf proves the size of a file of one leaf.</summary>
    private FileTree VerifyTree(ContentMessage answer)
    {
        var body = answer.Body.Span;
        if (file.Codec != CidCodec.DagPb)
            return Cid.Of(CidCodec.Raw, body) == file
                ? new FileTree(body.Length, [file.Digest])
                : throw new MalformedException(ContentReader.WrongLeaf(0));
        var claimed = PeerSource.ReadTree(body);
        return FileTree.Verify(file, claimed.Size, claimed.Nodes);
    }

    /// <summary>Returns the first answer that passes, or null when no outsider is left to ask.</summary>
    /// <param name="verify">Throws <see cref="MalformedException"/> for a wrong answer.</param>
    private async Task<T?> First<T>(ContentMessage request, Func<ContentMessage, T> verify, CancellationToken cancellation)
        where T : class
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var (running, headStart) = (new List<Task<T?>>(), Task.Delay(HeadStart, client.Clock, stop.Token));
        List<Candidate> left;
        lock (gate) left = [.. candidates];
        try
        {
            while (true)
            {
                cancellation.ThrowIfCancellationRequested();
                // Noted before the decisions, so that the wait below misses nothing that happens in between.
                var unasked = left.FindAll(other => other.Finding is null);
                var events = left.Select(other => other.Finding).Append(headStart).OfType<Task>().Where(task => !task.IsCompleted).ToList();
                var isDue = running.Count == 0 || headStart.IsCompleted;
                left.RemoveAll(other => other.Said is not (null or ContentMessageKind.Answer));
                if (left.Count + running.Count == 0) return null;
                if (isDue && left.Find(other => other.Said == ContentMessageKind.Answer) is { } holder)
                {
                    left.Remove(holder);
                    headStart = Task.Delay(HeadStart, client.Clock, stop.Token);
                    running.Add(Fetch(holder, request, verify, stop.Token));
                }
                else if (isDue && unasked.Count > 0 && (headStart.IsCompleted || left.TrueForAll(unasked.Contains)))
                    unasked.ForEach(other => other.Ask());
                else if (events.Count + running.Count > 0)
                {
                    if (await Task.WhenAny(events.Concat(running)).WaitAsync(cancellation) is not Task<T?> done) continue;
                    if (await done is { } piece) return piece;
                    running.Remove(done);
                }
            }
        }
        finally
        {
            await stop.CancelAsync();
        }
    }

    private async Task<T?> Fetch<T>(Candidate holder, ContentMessage request, Func<ContentMessage, T> verify, CancellationToken stop)
        where T : class
    {
        if (await client.Request(holder.Outsider, request, stop) is not { Kind: ContentMessageKind.Answer } answer) return null;
        try
        {
            var piece = verify(answer);
            lock (gate)
            {
                // A holder that has lost the race must not take the lead back with its late answer.
                if (!stop.IsCancellationRequested && candidates.Remove(holder)) candidates.Insert(0, holder);
            }

            return piece;
        }
        catch (MalformedException e)
        {
            lock (gate)
            {
                if (!candidates.Remove(holder)) return null;
                refused.Add(new RefusedSender(holder.Outsider.Id.Value, e.Message));
            }

            client.Blame(holder.Outsider, file);
            return null;
        }
    }

    /// <summary>An outsider, which is asked at most once whether it holds the file.</summary>
    private sealed class Candidate(Outsider outsider, Func<Task<ContentMessage?>> find)
    {
        private readonly Lazy<Task<ContentMessageKind>> finding = new(async () => (await find())?.Kind ?? ContentMessageKind.Unavailable);

        public Outsider Outsider => outsider;

        /// <summary>Null before <see cref="Ask"/>.</summary>
        public Task<ContentMessageKind>? Finding => finding.IsValueCreated ? finding.Value : null;

        /// <summary>The kind of the answer, or null while there is none.</summary>
        public ContentMessageKind? Said => Finding is { IsCompleted: true } done ? done.Result : null;

        public void Ask() => _ = finding.Value;
    }
}
