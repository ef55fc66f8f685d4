using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Keys;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Discovery;

/// <summary>Hands out a random sample of the contacts' signed records, and asks peers for theirs. Thread-safe.</summary>
internal sealed class PeerExchange(MultiTransport transport, PeerDirectory directory)
{
    public const string ProtocolId = "/vivim/peers/1";

    private const int MaxRecords = 32;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly TokenBuckets requests = new(burst: 32, TimeSpan.FromSeconds(1), transport.Context.Clock);

    /// <summary>Handles a stream of <see cref="ProtocolId"/>. Beyond its rate, an address gets no records.</summary>
    public async Task Serve(PeerStream stream, CancellationToken cancellation)
    {
        var asker = (Libp2pConnection)stream.Connection;
        if (!requests.TryTake(asker.Origin)) return;
        var contacts = directory.Contacts.Where(contact =>
            contact.Peer != asker.Peer && !contact.Record.IsEmpty && contact.Addresses.Any(asker.Subnet.CanReach)).ToArray();
        Random.Shared.Shuffle(contacts);
        foreach (var contact in contacts.Take(MaxRecords)) await stream.WriteFrame(contact.Record.Span, cancellation);
    }

    /// <summary>Adds a peer's sample to the candidates. A peer that fails adds nothing.</summary>
    public async Task Ask(Libp2pConnection peer, CancellationToken cancellation)
    {
        using var deadline = new Deadline(Timeout, transport.Context.Clock, cancellation);
        var records = new List<ByteString>();
        try
        {
            await using var stream = await peer.OpenStream(ProtocolId, deadline.Token);
            while (records.Count < MaxRecords
                && await stream.ReadLength(PeerRecord.MaxSharedBytes, deadline.Token) is { } length)
            {
                records.Add(UnsafeByteOperations.UnsafeWrap(await stream.ReadBody(length, deadline.Token)));
            }
        }
        catch (Exception e) when (e is IOException or MalformedException
            || (e is OperationCanceledException && deadline.HasPassed))
        {
            return;
        }

        directory.AddRecords(peer, records);
    }
}
