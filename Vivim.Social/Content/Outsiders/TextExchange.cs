using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content.Outsiders;

/// <summary>
/// Passes a document on to the neighbours that have asked before this node had it, and takes such late answers.
/// So a text crosses each hop as soon as it can, without polling. What is forgotten here, a retry fetches. Thread-safe.
/// </summary>
internal sealed class TextExchange(ContentPeers peers)
{
    internal const int MaxWantsOfPeer = 512;

    private const int MaxExpected = 4_096;

    private readonly Lock gate = new();

    /// <summary>What each peer waits for, oldest first.</summary>
    private readonly Dictionary<PeerId, OrderedDictionary<Cid, bool>> wants = [];

    private readonly OrderedDictionary<Cid, Action<byte[]>> expected = [];

    /// <summary>Whether bytes are the document with a CID.</summary>
    public static bool IsDocument(Cid cid, ReadOnlySpan<byte> bytes) =>
        bytes.Length <= Document.MaxSize && Cid.Of(CidCodec.Raw, bytes) == cid;

    /// <summary>Notes that a peer waits for a document.</summary>
    public void AddWant(PeerId peer, Cid document)
    {
        lock (gate)
        {
            if (!wants.TryGetValue(peer, out var wanted))
            {
                foreach (var gone in wants.Keys.Except(peers.Link?.Peers ?? []).ToList()) wants.Remove(gone);
                wanted = [];
                wants[peer] = wanted;
            }

            if (wanted.TryAdd(document, true) && wanted.Count > MaxWantsOfPeer) wanted.RemoveAt(0);
        }
    }

    public void RemoveWant(PeerId peer, Cid document)
    {
        lock (gate) wants.GetValueOrDefault(peer)?.Remove(document);
    }

    /// <summary>Sends a document of the chain to the peers that wait for it. Call it once the feeds serve it.</summary>
    public void Spread(Cid document, byte[] bytes)
    {
        List<PeerId> waiting = [];
        lock (gate)
        {
            expected.Remove(document);
            foreach (var (peer, wanted) in wants)
            {
                if (wanted.Remove(document)) waiting.Add(peer);
            }
        }

        foreach (var peer in waiting) peers.Tell(peer, new ContentMessage(ContentMessageKind.Answer, 0, [document], 0, bytes));
    }

    /// <summary>Accepts one late answer for a document.</summary>
    /// <param name="take">Receives the verified bytes. It must not block.</param>
    public void Expect(Cid document, Action<byte[]> take)
    {
        lock (gate)
        {
            expected[document] = take;
            if (expected.Count > MaxExpected) expected.RemoveAt(0);
        }
    }

    /// <summary>Takes a late answer, unless nobody expects it.</summary>
    /// <exception cref="MalformedException">The bytes are not the document.</exception>
    public void Receive(PeerId from, Cid document, ReadOnlySpan<byte> bytes)
    {
        if (!IsDocument(document, bytes)) throw new MalformedException($"the bytes are not the document {document}");
        RemoveWant(from, document);
        Action<byte[]>? take;
        lock (gate) expected.Remove(document, out take);
        take?.Invoke(bytes.ToArray());
    }
}
