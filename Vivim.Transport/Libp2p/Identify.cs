using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Keys;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Libp2p;

/// <summary>Tells peers what this node speaks and where it listens, and hears the same from them (libp2p/specs, identify).</summary>
/// <param name="describe">This node's present description.</param>
internal sealed class Identify(SigningKey key, Func<PeerDescription> describe, TimeProvider clock)
{
    public const string ProtocolId = "/ipfs/id/1.0.0";
    public const string PushProtocolId = "/ipfs/id/push/1.0.0";

    private const int MaxMessageBytes = 8 << 10;

    /// <summary>go-libp2p splits a large description into several messages.</summary>
    private const int MaxMessages = 10;

    private const int MaxProtocols = 128;
    private const int MaxNameLength = 128;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PushPause = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private (IReadOnlyList<Multiaddr> Addresses, ulong Sequence, ByteString Envelope)? record;

    /// <summary>Reads a peer's description. A push may leave out what has not changed.</summary>
    /// <exception cref="MalformedException">The message, its key or its record is not this peer's.</exception>
    public static PeerDescription Read(PeerId peer, ReadOnlySpan<byte> bytes, PeerDescription? before)
    {
        var message = V1.Identify.Parser.Read(bytes);
        // rust-libp2p signs another payload type by default (github.com/libp2p/rust-libp2p/issues/6204). That is no fault.
        var signed = PeerRecord.IsIn(message.SignedPeerRecord.Span) ? PeerRecord.Open(message.SignedPeerRecord.Span) : null;
        if ((signed?.Peer ?? peer) != peer || (!message.PublicKey.IsEmpty && PeerKey.FromBytes(message.PublicKey.Span).Id != peer))
            throw new MalformedException("the description is that of another peer");
        List<string> protocols = [.. message.Protocols.Take(MaxProtocols).Select(name => PrintableText.Of(name, MaxNameLength))];
        var addresses = signed?.Addresses ?? PeerRecord.KnownAddresses(message.ListenAddrs);
        var kept = addresses.Count == 0 ? before : null;
        return new PeerDescription(
            message.AgentVersion.Length > 0 ? PrintableText.Of(message.AgentVersion, MaxNameLength) : before?.Agent ?? "",
            protocols.Count > 0 ? protocols : before?.Protocols ?? [],
            addresses.Count > 0 || signed is not null ? addresses : before?.Addresses ?? [])
        {
            SignedRecord = signed is not null ? message.SignedPeerRecord.Memory : kept?.SignedRecord ?? default,
            Observed = PeerRecord.KnownAddresses([message.ObservedAddr]).FirstOrDefault() ?? before?.Observed,
        };
    }

    /// <summary>Answers <see cref="ProtocolId"/>.</summary>
    public async Task Tell(PeerStream stream, CancellationToken cancellation)
    {
        var own = describe();
        var message = new V1.Identify
        {
            ProtocolVersion = "ipfs/0.1.0",
            AgentVersion = own.Agent,
            PublicKey = PeerKey.Of(key.PublicKey).Bytes,
            ListenAddrs = { own.Addresses.Select(address => ByteString.CopyFrom(address.ToBytes())) },
            Protocols = { own.Protocols },
            SignedPeerRecord = GetRecord(own.Addresses),
        };
        // Tor hides where a peer comes from.
        if (stream.Connection is not { Transport: TransportType.Tor, IsInbound: true })
        {
            message.ObservedAddr = ByteString.CopyFrom(stream.Connection.Address.ToBytes());
        }

        await stream.WriteFrame(message.ToByteArray(), cancellation);
    }

    /// <summary>Handles <see cref="PushProtocolId"/>. Each push costs a signature check, so it keeps its place for a second.</summary>
    public async Task HearPush(PeerStream stream, CancellationToken cancellation)
    {
        await Hear(stream, cancellation);
        stream.CloseWrite();
        await Task.Delay(PushPause, clock, cancellation);
    }

    /// <summary>Reads the answer to <see cref="ProtocolId"/>.</summary>
    public async Task Hear(PeerStream stream, CancellationToken cancellation)
    {
        using var deadline = new Deadline(Limit, clock, cancellation);
        // Protobuf merges messages that follow each other.
        var merged = new List<byte>();
        for (var i = 0; i < MaxMessages && await stream.ReadLength(MaxMessageBytes, deadline.Token) is { } length; i++)
            merged.AddRange(await stream.ReadBody(length, deadline.Token));
        var connection = (Libp2pConnection)stream.Connection;
        connection.Description = Read(connection.Peer, [.. merged], connection.Description);
    }

    /// <summary>One record serves all peers. It is signed again when the addresses change.</summary>
    private ByteString GetRecord(IReadOnlyList<Multiaddr> addresses)
    {
        lock (gate)
        {
            if (record is { } known && known.Addresses.SequenceEqual(addresses)) return known.Envelope;
            var sequence = Math.Max((ulong)clock.GetUtcNow().ToUnixTimeMilliseconds(), record?.Sequence + 1 ?? 0);
            var envelope = ByteString.CopyFrom(PeerRecord.Seal(key, sequence, addresses));
            record = (addresses, sequence, envelope);
            return envelope;
        }
    }
}
