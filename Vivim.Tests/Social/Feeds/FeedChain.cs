using System.Runtime.CompilerServices;
using Google.Protobuf;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Social.Content;
using Vivim.Social.Content.Sources;
using Vivim.Social.Projections;
using Vivim.Tests.Ledger;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Feeds;

/// <summary>A real ledger with registered persons, and a store of documents. Projections read it in very small pieces.</summary>
internal sealed class FeedChain : IFactSource, IPostContent
{
    private const int Piece = 3;

    private readonly TestChain chain;
    private readonly List<LedgerEvent> events = [];

    public FeedChain(int persons, uint rulesVersion = 4)
    {
        chain = new TestChain(rulesVersion: rulesVersion);
        Persons = [.. Enumerable.Range(0, persons).Select(i => new Person($"person {i}"))];
        chain.Commit([.. Persons.Select(person => person.Register())]);
    }

    public IReadOnlyList<Person> Persons { get; }

    public Dictionary<Cid, byte[]> Documents { get; } = [];

    /// <summary>The files whose pins the projections have removed.</summary>
    public HashSet<Cid> Released { get; } = [];

    /// <summary>Runs between two pages of a copy, as a chain that goes on would.</summary>
    public Action WhileCopying { get; set; } = () => { };

    /// <summary>Whether other nodes have later blocks.</summary>
    public bool Lags { get; set; }

    public ulong Height => chain.Ledger.Tip.Height;

    public ulong StoredHeight => Height;

    /// <summary>Whether the documents are on another node, which does not answer.</summary>
    public bool IsSilent { get; set; }

    /// <summary>The documents that no member has pinned. A protected peer sends each when its task ends.</summary>
    public Dictionary<Cid, Task> Foreign { get; } = [];

    public static ByteString BytesOf(Hash256? hash) => hash is { } present ? ByteString.CopyFrom(present.Bytes) : ByteString.Empty;

    /// <summary>Stores a document for the person's next transaction.</summary>
    public V1.PostCids Files(Person author, string text, params Cid[] attachments)
    {
        var draft = new Draft(text) { Attachments = [.. attachments.Select(cid => new Attachment(cid, new Caption("image/png", "")))] };
        return Store(draft.ToDocument(author.Did, NonceOf(author)).ToBytes(), attachments);
    }

    /// <summary>Stores a document of format 1, as 0.2.0 has written it.</summary>
    public V1.PostCids EarlyFiles(Person author, string text) => Store(EarlyDocument.Write(author.Did, NonceOf(author), text));

    public V1.PostCids Store(byte[] bytes, params Cid[] attachments)
    {
        Documents[Cid.Of(CidCodec.Raw, bytes)] = bytes;
        return new PostFiles(Cid.Of(CidCodec.Raw, bytes), attachments).ToMessage();
    }

    /// <summary>Commits an action in a block of its own.</summary>
    public Receipt Send(Person sender, V1.TransactionBody body)
    {
        var result = chain.Commit(sender.Sign(body, sender.Did, NonceOf(sender), expiry: Height + 10));
        events.AddRange(result.Events);
        return result.Receipts[0];
    }

    public Hash256 Post(Person author, string text, params Cid[] attachments) =>
        Send(author, new() { Post = new() { Files = Files(author, text, attachments) } }).TransactionId;

    public long TimeOf(ulong height) => chain.Chain.TimeOf(height) ?? 0;

    public Task WaitAbove(ulong height, CancellationToken cancellation) => Task.CompletedTask;

    public Task<Dictionary<ulong, long>> ReadTimes(string origin, IEnumerable<ulong> heights, CancellationToken cancellation) =>
        Task.FromResult(heights.Distinct().ToDictionary(height => height, TimeOf));

    public Task<bool> IsLevel(CancellationToken cancellation) => Task.FromResult(!Lags);

    public async IAsyncEnumerable<(IReadOnlyList<SocialFact> Facts, ulong Height)> Copy(
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (var prefix in SocialKey.FactPrefixes)
        {
            for (var after = prefix; after is not null;)
            {
                var rows = chain.Ledger.Range(prefix, after, Piece, certified: false);
                yield return ([.. rows.Select(row => SocialFact.Of(row.Key, row.Value))], Height);
                after = rows.Count == Piece ? rows[^1].Key : null;
                await Task.Run(WhileCopying, cancellation);
            }
        }
    }

    public Task<FactBatch?> Changes(EventCursor from, CancellationToken cancellation)
    {
        var due = events.Where(happened => happened.Cursor >= from).Take(Piece + 1).ToList();
        var keys = due.Take(Piece).SelectMany(SocialKey.ChangedBy);
        List<SocialFact> facts =
            [.. ChainFacts.ListToldFacts(due.Take(Piece)), .. keys.Select(key => SocialFact.Of(key, chain.Ledger.State.Get(key)))];
        return Task.FromResult<FactBatch?>(new FactBatch(facts, due.Count > Piece ? due[^1].Cursor : new EventCursor(Height + 1, 0)));
    }

    public Task<List<byte[]?>> ReadOwn(IReadOnlyList<Cid> documents, CancellationToken cancellation) =>
        Task.FromResult(documents.Select(cid => IsSilent || Foreign.ContainsKey(cid) ? null : Documents.GetValueOrDefault(cid)).ToList());

    public async Task<byte[]?> Fetch(Cid cid, Did? author, Reach reach, CancellationToken cancellation)
    {
        if (Foreign.ContainsKey(cid) && reach == Reach.Cluster) return null;
        await Foreign.GetValueOrDefault(cid, Task.CompletedTask);
        return IsSilent ? throw ErrorReason.ContentUnknown.Because() : Documents.GetValueOrDefault(cid);
    }

    public Task<bool> IsAnyPinned(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation) =>
        Task.FromResult(!Released.IsSupersetOf(files));

    public Task Release(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation) =>
        Task.Run(() => Released.UnionWith(files), cancellation);

    public Task Keep(Did author, IReadOnlyList<Cid> files, CancellationToken cancellation) =>
        Task.Run(() => Released.ExceptWith(files), cancellation);

    private ulong NonceOf(Person person) => AccountRecord.FromState(chain.Ledger.State.Get(StateKey.Account(person.Did))).Nonce;
}
