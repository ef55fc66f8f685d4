using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Content.Sources;
using Vivim.Social.Content.Workers;

namespace Vivim.Social.Content.Documents;

/// <summary>
/// Sends new documents to the other nodes while their transactions are on the way, and takes theirs. The members that
/// <see cref="Placement"/> names store a document. All others, and the protected peers, keep it in memory for its block.
/// A node that misses a document fetches it after the block. Thread-safe.
/// </summary>
internal sealed class DocumentSpread(ContentStores stores, LocalSource local, ContentPeers peers)
{
    /// <summary>After this time, a document takes the slower way of an upload, which looks for a member that is able.</summary>
    private static readonly TimeSpan HoldTimeout = TimeSpan.FromSeconds(1);

    public ArrivedDocuments Arrived { get; } = new(stores.Clock);

    /// <summary>Sends a document to this node's feeds and to all members.</summary>
    /// <returns>False if the document needs a second holder, and none has answered.</returns>
    public async Task<bool> SendToMembers(Cid cid, byte[] bytes)
    {
        Arrived.Add(cid, bytes);
        var members = peers.NamedMembers.ToDictionary(member => member.Name, member => member.Id, StringComparer.Ordinal);
        var holders = Placement.Additions(cid, [local.Name], members.Keys, stores.Settings.Replicas).ToList();
        foreach (var name in members.Keys.Except(holders)) peers.Tell(members[name], CreateOffer(cid, bytes));

        var request = new ContentMessage(ContentMessageKind.Hold, 0, [cid], 0, bytes);
        var answers = holders.ConvertAll(name => peers.Request(members[name], request, HoldTimeout, CancellationToken.None));
        await foreach (var answer in Task.WhenEach(answers))
        {
            if (await answer is { Kind: ContentMessageKind.Answer }) return true;
        }

        return holders.Count == 0;
    }

    /// <summary>Sends the document of an acknowledged transaction to this node's protected peers.</summary>
    public void SendToOutsiders(Cid cid, byte[] bytes)
    {
        if (peers.Link is not { } link) return;
        foreach (var peer in link.Peers.Where(link.IsProtected)) peers.Tell(peer, CreateOffer(cid, bytes));
    }

    /// <summary>Takes a document that a peer has sent ahead of its block. Strangers could push all others out.</summary>
    /// <exception cref="MalformedException">The bytes are not the document.</exception>
    public void Receive(PeerId from, Cid cid, ReadOnlySpan<byte> body)
    {
        if (!from.IsMember && peers.Link?.IsProtected(from) != true) return;
        var bytes = Verify(cid, body);
        if (!Arrived.Add(cid, bytes) || from.IsMember) return;
        foreach (var member in peers.Members) peers.Tell(member, CreateOffer(cid, bytes));
    }

    /// <summary>Stores a member's new document.</summary>
    /// <exception cref="CallRefusedException">FILE_TAKEN_DOWN or DISK_FULL.</exception>
    /// <exception cref="MalformedException">The bytes are not the document.</exception>
    public Task Hold(Cid cid, ReadOnlySpan<byte> body)
    {
        var bytes = Verify(cid, body);
        stores.Takedowns.RequireReadable(cid);
        Arrived.Add(cid, bytes);
        stores.Reserve.RequireRoom(bytes.Length);
        return stores.CommitFiles((sql, _) => local.AddInline(sql, cid, bytes));
    }

    private static ContentMessage CreateOffer(Cid cid, byte[] bytes) =>
        new(ContentMessageKind.Answer, 0, [cid], ContentMessage.Ahead, bytes);

    private static byte[] Verify(Cid cid, ReadOnlySpan<byte> body) => !body.IsEmpty && TextExchange.IsDocument(cid, body)
        ? body.ToArray()
        : throw new MalformedException($"the bytes are not the document {cid}");
}
