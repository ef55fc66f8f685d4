using System.Buffers.Binary;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Vivim.Protocol.Encoding;
using Vivim.Transport.WebRtc.Channels;
using Vivim.Transport.WebRtc.Ice;
using Vivim.Transport.WebRtc.Sctp;
using Vivim.Transport.WebRtc.Sdp;
using Vivim.Transport.WebRtc.Stun;

namespace Vivim.Tests.Transport.WebRtc;

/// <summary>Runs the <see cref="Fuzzer"/> on each decoder, and gives what it accepts to the core behind it.</summary>
public sealed partial class WebRtcFuzzTests(ITestOutputHelper output)
{
    private const uint Tag = 1;

    private static readonly IPEndPoint Address = IPEndPoint.Parse("192.0.2.1:5000");
    private static readonly InitParameters PeerInit = new(Tag: 2, Window: 3_000, 16, 16, Tsn: 100);

    [Fact]
    public Task No_datagram_and_no_offer_makes_a_decoder_or_its_core_fail_in_another_way() =>
        new Fuzzer(output, RefusalOf) { FixedMutations = 3_000, MaxAllocatedBytes = 4 << 20 }.Run(new()
        {
            ["stun"] = (ListStunMessages(), DecodeStun),
            ["sdp"] = ([Encoding.UTF8.GetBytes(SdpCodecTests.Offer), [.. "v=0"u8]], DecodeSdp),
            ["sctp"] = (ListSctpPackets(), DecodeSctp),
        });

    private static string? RefusalOf(Exception e) => e is MalformedException ? Numbers().Replace(e.Message, "") : null;

    private static byte[][] ListStunMessages() =>
    [
        Convert.FromHexString(StunCodecTests.Request),
        Convert.FromHexString(StunCodecTests.Ip6Response),
        StunCodec.Encode(new StunMessage(StunMethod.Binding, StunClass.Success, 1)
            .Add(StunAttribute.XorMappedAddress, Address)),
        StunCodec.Encode(new StunMessage(StunMethod.Binding, StunClass.Error, 1)
            .Add(StunAttribute.ErrorCode, 0x401).Add(StunAttribute.Realm, "realm").Add(StunAttribute.Nonce, "nonce")),
        IceServerCore.Wrap(Address, [22, 1, 2], 1),
    ];

    private static string DecodeStun(byte[] bytes)
    {
        var message = StunCodec.Decode(bytes);
        var local = new IceCredentials("evtj", "VOkJxbRl1RmTxUk/WvJxBt");
        var agent = new IceCore(
            local, new IceCredentials("h6vY", "other"), isControlling: false, () => 1, (_, _) => { });
        agent.Receive(message, new IcePath(Address), TimeSpan.Zero);
        var server = new IceServerCore(new IceServer("server", 3_478, "user", "password"), () => 1, _ => { });
        server.Tick(TimeSpan.Zero);
        server.Receive(message, TimeSpan.Zero);

        Assert.Equal(message.Attributes.Count, StunCodec.Decode(StunCodec.Encode(message)).Attributes.Count);
        var hasPeer = message.FindAddress(StunAttribute.XorPeerAddress) is not null;
        return $"{message.Class} {agent.IsProven(new IcePath(Address))} {server.HasServed} {hasPeer}";
    }

    private static string DecodeSdp(byte[] bytes)
    {
        var description = SdpCodec.Decode(Encoding.UTF8.GetString(bytes));
        var again = SdpCodec.Decode(SdpCodec.Encode(description));
        Assert.Equal((description.Ice, description.MediaId), (again.Ice, again.MediaId));
        Assert.Equal(description.Candidates, again.Candidates);
        return $"{description.Candidates.Count} {description.UsesSctpMap}";
    }

    private static byte[][] ListSctpPackets()
    {
        const DataFlags Whole = DataFlags.Begin | DataFlags.End;
        Chunk[][] packets =
        [
            [new InitChunk(PeerInit)],
            [new InitAckChunk(PeerInit, [1, 2, 3]), new OpaqueChunk(ChunkType.CookieEcho, new byte[16])],
            [new DataChunk(101, 0, 1, 53, Whole, [1, 2]), new DataChunk(100, 2, 0, 50, Whole, [3, .. new byte[11]])],
            [new SackChunk(1, 10_000, [new GapBlock(2, 3)]), new SackChunk(3, 0, [])],
            [new ResetRequest(100, 0, 99, [0]), new ResetResponse(1, ResetResult.Performed)],
            [new OpaqueChunk(ChunkType.Heartbeat, [0, 1, 0, 5, 7]), new OpaqueChunk(ChunkType.Shutdown, new byte[4])],
        ];
        return Array.ConvertAll(packets, chunks =>
        {
            byte[] bytes = [];
            var writer = new PacketWriter(5_000, 5_000, packet => bytes = packet.ToArray())
            {
                Tag = chunks is [InitChunk] ? 0 : Tag,
            };
            Array.ForEach(chunks, writer.Add);
            writer.Flush();
            return bytes;
        });
    }

    /// <summary>The checksum is repaired, or hardly a mutant would get past it.</summary>
    private static string DecodeSctp(byte[] input)
    {
        byte[] bytes = [.. input];
        if (bytes.Length >= SctpCodec.HeaderBytes)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(
                bytes.AsSpan(SctpCodec.ChecksumOffset), SctpCodec.ComputeChecksum(bytes));
        }

        var packet = SctpCodec.Decode(bytes);
        return $"{Feed(packet, isEstablished: false)} {Feed(packet, isEstablished: true)}";
    }

    private static string Feed(SctpPacket packet, bool isEstablished)
    {
        var sctp = new SctpCore(Tag, firstTsn: 1, new PacketWriter(5_000, 5_000, sent => SctpCodec.Decode(sent)));
        var channel = new ChannelCore(sctp, ownStream: 0);
        if (isEstablished)
        {
            sctp.Receive(
                new SctpPacket(
                    5_000, 5_000, Tag, [new InitAckChunk(PeerInit, [1]), new OpaqueChunk(ChunkType.CookieAck, [])]),
                TimeSpan.Zero);
            channel.Advance();
            channel.Send(new byte[10_000]);
        }

        foreach (var now in (TimeSpan[])[TimeSpan.Zero, TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(9)])
        {
            sctp.Transmit(now);
            sctp.Receive(packet, now);
            channel.Advance();
        }

        return $"{sctp.IsEstablished} {channel.Read(new byte[1])} {channel.IsClosing} {sctp.EndReason}";
    }

    [GeneratedRegex(@"\d+", RegexOptions.None, 10_000)]
    private static partial Regex Numbers();
}
