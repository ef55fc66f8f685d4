using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Transport.Noise;
using Vivim.Tests.Transport.Yamux;
using Vivim.Transport;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Discovery.Mdns;
using Vivim.Transport.Gossip;
using Vivim.Transport.Keys;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Messages;
using Vivim.Transport.Multistream;
using Vivim.Transport.Noise;
using Vivim.Transport.Selection;
using Vivim.Transport.Streams;
using Vivim.Transport.Yamux;
using Wire = Vivim.Transport.V1;

namespace Vivim.Tests.Transport;

/// <summary>
/// Runs the <see cref="Fuzzer"/> on all that a peer can send. A decoder may throw only <see cref="MalformedException"/>,
/// or <see cref="EndOfStreamException"/> if it reads a stream.
/// </summary>
public sealed partial class TransportFuzzTests(ITestOutputHelper output)
{
    private const string Accepted = "accepted";

    private static readonly SigningKey Key = new(new byte[SigningKey.SeedSize]);
    private static readonly PeerId Peer = PeerId.Of(Key.PublicKey);
    private static readonly Hello OwnHello = new(Hello.CurrentVersion, "test", Hash256.Zero);
    private static readonly byte[] StaticKey = new byte[32];

    private static readonly Multiaddr[] Addresses =
    [
        Multiaddr.Parse($"/ip4/192.0.2.1/tcp/4001/p2p/{Peer}/p2p-circuit"), Multiaddr.Parse("/ip6/2001:db8::1/udp/1/quic-v1"),
        Multiaddr.Parse("/dns4/example.org/tcp/443/tls/ws"), Multiaddr.Parse($"/onion3/{new string('a', 56)}:4001"),
    ];

    [Fact]
    public async Task No_input_of_a_peer_makes_a_decoder_fail_in_another_way_or_take_much_memory()
    {
        using var noise = new NoiseSecurity(Key, [YamuxCore.ProtocolId]);
        var (record, handshake) = (PeerRecord.Seal(Key, 1, Addresses), Handshake(3, null));
        byte[] proposal = MultistreamCore.Proposal("/a"), encrypted = await NoiseTests.Encrypted([1, 2, 3]);
        await new Fuzzer(output, RefusalOf) { FixedMutations = 300, MaxAllocatedBytes = 4 << 20 }.Run(new()
        {
            ["multistream-listener"] = (
                [proposal, [.. MultistreamCore.Proposal("/b"), .. Enumerable.Range(0, 7).SelectMany(_ => Varint.Prefixed("/c\n"u8))]],
                bytes => Over(bytes, stream => Negotiation.Accept(stream, protocol => protocol == "/a", default))),
            ["multistream-dialer"] = (
                [proposal, MultistreamCore.Proposal("na")], bytes => Over(bytes, stream => Negotiation.Confirm(stream, "/a", default))),
            ["noise-responder"] = (
                [[0, (byte)handshake[0].Length, .. handshake[0], 0, (byte)handshake[2].Length, .. handshake[2]]],
                bytes => Over(bytes, stream => noise.Respond(stream, default))),
            ["noise-second"] = ([handshake[1]], bytes => Same(handshake[1], Handshake(2, bytes)[1])),
            ["noise-third"] = ([handshake[2]], bytes => Same(handshake[2], Handshake(3, bytes)[2])),
            ["noise-payload"] = (Payloads(), bytes => $"{NoiseSecurity.Verify(bytes, StaticKey).Muxers.Count > 0}"),
            ["noise-stream"] = ([encrypted], bytes => Over(bytes, Decrypt)),
            ["yamux"] = ([YamuxScript()], DecodeYamux),
            ["identify"] = ([IdentifyMessage(record)], bytes => $"{Identify.Read(Peer, bytes, null).Addresses.Count}"),
            ["peer-record"] = ([record], DecodeRecord),
            ["multiaddr-bytes"] = ([.. Addresses.Select(address => address.ToBytes())], DecodeAddress),
            ["multiaddr-text"] = ([.. Addresses.Select(address => Encoding.Latin1.GetBytes($"{address}"))], ParseAddress),
            ["peer-id"] = (
                [Encoding.Latin1.GetBytes(Peer.Value), [.. "bafzbeie5745rpv2m6tjyuugywy4d5ewrqgqqhfnf445he3omzpjbx5xqxe"u8]], ParsePeerId),
            ["hello"] = (
                [OwnHello.ToBytes()], bytes => OwnHello.RefusalOf(bytes) is { } why ? why.Split(':')[0] : Same(OwnHello.ToBytes(), bytes)),
            ["transport-message"] = (
                [Messenger.Encode(new TransportMessage(Peer, "topic", new byte[3]) { Id = Guid.Empty })],
                bytes => Same(bytes, Messenger.Encode(Messenger.Decode(Peer, bytes)))),
            ["mdns"] = ([MdnsCodec.EncodeQuery(), MdnsCodec.EncodeAnswer("a", [Addresses[0].WithPeer(Peer)])], DecodeMdns),
            ["gossip"] = ([GossipRpc()], DecodeGossip),
            ["lane"] = ([[.. Varint.Prefixed([1]), 0, .. Varint.Prefixed(new byte[130])]], bytes => Over(bytes, one => Lane(one, bytes))),
        });
    }

    private static string? RefusalOf(Exception e) => e is MalformedException ? Variable().Replace(e.Message, "") : null;

    /// <summary>A scripted stream never waits, so the decoder has finished when it returns.</summary>
    private static string Over(byte[] bytes, Func<Stream, Task> decode)
    {
        using var stream = new ScriptedStream(bytes, bytesPerRead: 7);
        var decoding = decode(stream);
        if (decoding.Exception?.InnerException is EndOfStreamException) return "cut off";
        Assert.True(decoding.IsCompleted);
        decoding.GetAwaiter().GetResult();
        return Accepted;
    }

    /// <summary>Runs a handshake with fixed keys, in which the last message may be replaced.</summary>
    private static List<byte[]> Handshake(int messages, byte[]? last)
    {
        using NSec.Cryptography.Key a = KeyOf(1), b = KeyOf(2), c = KeyOf(3), d = KeyOf(4);
        using NoiseCore initiator = new(isInitiator: true, [], a, b), responder = new(isInitiator: false, [], c, d);
        var sent = new List<byte[]>();
        for (var (writer, reader) = (initiator, responder); sent.Count < messages; (writer, reader) = (reader, writer))
        {
            var genuine = writer.Write([1]);
            sent.Add(sent.Count == messages - 1 ? last ?? genuine : genuine);
            reader.Read(sent[^1]);
        }

        return sent;

        static NSec.Cryptography.Key KeyOf(byte seed) => NoiseTests.KeyOf(SHA256.HashData([seed]));
    }

    /// <summary>A valid payload for each type of key.</summary>
    private static byte[][] Payloads()
    {
        using var rsa = RSA.Create(2_048);
        using ECDsa nist = ECDsa.Create(ECCurve.NamedCurves.nistP256), koblitz = ECDsa.Create(ECCurve.CreateFromValue("1.3.132.0.10"));
        var (point, sha256) = (koblitz.ExportParameters(includePrivateParameters: false).Q, HashAlgorithmName.SHA256);
        const DSASignatureFormat Der = DSASignatureFormat.Rfc3279DerSequence;
        return
        [
            Of(Wire.KeyType.Ed25519, Key.PublicKey.Bytes.ToArray(), signed => Key.Sign(signed).Bytes.ToArray()),
            Of(Wire.KeyType.Rsa, rsa.ExportSubjectPublicKeyInfo(), signed => rsa.SignData(signed, sha256, RSASignaturePadding.Pkcs1)),
            Of(Wire.KeyType.Ecdsa, nist.ExportSubjectPublicKeyInfo(), signed => nist.SignData(signed, sha256, Der)),
            Of(Wire.KeyType.Secp256K1, [(byte)(2 + (point.Y![^1] & 1)), .. point.X!], signed => koblitz.SignData(signed, sha256, Der)),
        ];

        static byte[] Of(Wire.KeyType type, byte[] key, Func<byte[], byte[]> sign) =>
            NoiseTests.PayloadOf(new Wire.EncodedKey { Type = type, Data = ByteString.CopyFrom(key) }.ToByteString(), StaticKey, sign);
    }

    private static async Task Decrypt(Stream wire)
    {
        await using var stream = NoiseTests.StreamOver(wire);
        var buffer = new byte[10];
        while (await stream.ReadAsync(buffer) is > 0 and var count) Assert.Equal([1, 2, 3], buffer[..count]);
    }

    private static byte[] YamuxScript() =>
    [
        .. YamuxFrame.Syn(1), .. YamuxFrame.Data(1, 30), .. YamuxFrame.Of(FrameType.WindowUpdate, FrameFlags.Ack, 2, 1_000),
        .. YamuxFrame.Syn(3), .. YamuxFrame.Data(3, 40), .. YamuxFrame.Syn(5), .. YamuxFrame.Of(FrameType.Ping, FrameFlags.Ack, 0, 1),
        .. YamuxFrame.Of(FrameType.Data, FrameFlags.Fin, 1, 0), .. YamuxFrame.Data(2, 5), .. YamuxFrame.Data(3, 40),
        .. YamuxFrame.Of(FrameType.WindowUpdate, FrameFlags.Rst, 3, 0), .. YamuxFrame.Of(FrameType.GoAway, FrameFlags.None, 0, 0),
    ];

    private static string DecodeYamux(byte[] bytes)
    {
        var core = new YamuxCore(isDialer: false, maxInboundStreams: 2) { MaxUnreadBytes = 100 };
        var own = core.Open();
        core.Write(own, new byte[100]);
        foreach (var piece in bytes.Chunk(1 + (bytes.Length % 40)))
        {
            core.Receive(piece, TimeSpan.Zero);
            core.Tick(TimeSpan.Zero);
            if (own.Unread.Length > 0) core.Read(own, new byte[3], TimeSpan.Zero);
            Assert.True(core.UnreadBytes is >= 0 and <= 100 && core.StreamCount <= 3);
        }

        YamuxFrame.Headers(YamuxFrame.Output(core));
        var failures = core.Accepted.Append(own).Select(stream => stream.Failure).Max(StringComparer.Ordinal);
        core.End("the end");
        foreach (var stream in core.Accepted.Append(own)) core.Release(stream);
        Assert.Equal((0, 0), (core.StreamCount, core.UnreadBytes));
        return $"{core.Accepted.Count} {core.RefusedStreams > 0} {failures}";
    }

    private static byte[] IdentifyMessage(byte[] record) => new Wire.Identify
    {
        AgentVersion = "agent",
        PublicKey = PeerKey.Of(Key.PublicKey).Bytes,
        Protocols = { "/a", "/b" },
        ListenAddrs = { Addresses.Select(address => ByteString.CopyFrom(address.ToBytes())) },
        SignedPeerRecord = ByteString.CopyFrom(record),
    }.ToByteArray();

    /// <summary>The corpus also has mutants of a record that was signed with fewer addresses.</summary>
    private static string DecodeRecord(byte[] bytes)
    {
        var opened = PeerRecord.Open(bytes).Addresses;
        Assert.Equal(Addresses.Take(Math.Max(3, opened.Count)), opened);
        return Accepted;
    }

    private static string DecodeMdns(byte[] bytes)
    {
        var packet = MdnsCodec.Decode(bytes);
        return $"{packet.IsQuery} {packet.Addresses.Count}";
    }

    private static byte[] GossipRpc() => new Wire.Rpc
    {
        Subscriptions = { new Wire.Rpc.Types.Subscription { Subscribe = true, Topic = "t" } },
        Publish = { new MessageSigner(Key, new FakeTimeProvider()).Sign("t", [1]) },
        Control = new Wire.Control
        {
            Grafts = { new Wire.Control.Types.Graft { Topic = "t" } },
            Prunes = { new Wire.Control.Types.Prune { Topic = "t", BackoffSeconds = ulong.MaxValue } },
            Haves = { new Wire.Control.Types.Have { Topic = "t", MessageIds = { ByteString.CopyFrom(1) } } },
        },
    }.ToByteArray();

    private static string DecodeGossip(byte[] bytes)
    {
        var core = new GossipCore(() => 0);
        core.Join(new Vivim.Actors.Peers.GossipTopic("t"));
        core.SetPeer(Peer, new PeerTraits(IsOutbound: false, IsGreeted: true));
        var signed = core.Receive(Peer, Wire.Rpc.Parser.Read(bytes))
            .FindAll(message => MessageSigner.Verify(message) is not null);
        core.Beat();
        Assert.All(signed, message => Assert.Equal(ByteString.CopyFrom(1), message.Data));
        return $"{signed.Count} {core.TakeOutputs().Count}";
    }

    private static string DecodeAddress(byte[] bytes)
    {
        if (!Multiaddr.TryFromBytes(bytes, out var address)) return "refused";
        Same(bytes, Multiaddr.Parse($"{address}").ToBytes());
        new SelectionCore([new Route(address, null), new Route(address.WithoutPeer(), null)], TransportPreferences.Default).Rank();
        AddressPolicy.Select(new PeerHint(Peer, [address], Subnet.Own), _ => true)
            .ForEach(allowed => CircuitAddress.Parse(allowed));
        return $"{address.Parts[0].Protocol} {TransportSettings.CanListenOn(address)}";
    }

    private static string ParseAddress(byte[] bytes)
    {
        Multiaddr address;
        try
        {
            address = Multiaddr.Parse(Encoding.Latin1.GetString(bytes));
        }
        catch (FormatException e) when (e.InnerException is MalformedException cause)
        {
            throw new MalformedException(cause.Message);
        }

        return DecodeAddress(address.ToBytes());
    }

    private static string ParsePeerId(byte[] bytes)
    {
        if (!PeerId.TryParse(Encoding.Latin1.GetString(bytes), out var peer)) return "refused";
        Assert.Equal(peer, PeerId.FromBytes(peer.ToBytes()));
        return bytes[0] == 'b' ? "CID" : Same(bytes, Encoding.Latin1.GetBytes(peer.Value));
    }

    private static async Task Lane(Stream stream, byte[] bytes)
    {
        var again = new List<byte>();
        while (await stream.ReadLength(maxBytes: 1 << 20, default) is { } length)
            again.AddRange(Varint.Prefixed(await stream.ReadBody(length, default)));
        Same(bytes, [.. again]);
    }

    private static string Same(byte[] expected, byte[] actual)
    {
        Assert.Equal(expected, actual);
        return Accepted;
    }

    [GeneratedRegex(@"'.*'|\w{20,}|(?<=claims to be )\w+|\d+", RegexOptions.None, 10_000)]
    private static partial Regex Variable();
}
