using System.Net;
using Vivim.Protocol.Encoding;
using Vivim.Transport.WebRtc.Ice;
using Vivim.Transport.WebRtc.Sdp;

namespace Vivim.Tests.Transport.WebRtc;

public sealed class SdpCodecTests
{
    /// <summary>An offer with the lines that a browser writes.</summary>
    internal const string Offer = """
        v=0
        o=- 4611731400430051336 2 IN IP4 127.0.0.1
        s=-
        t=0 0
        a=group:BUNDLE data
        a=extmap-allow-mixed
        m=application 9 UDP/DTLS/SCTP webrtc-datachannel
        c=IN IP4 0.0.0.0
        a=candidate:1 1 udp 2113937151 0b6a2f5e-8f0c-4b55-9a0e-3c1d2e4f5a6b.local 50001 typ host generation 0
        a=candidate:2 1 tcp 1518280447 127.0.0.1 9 typ host tcptype active
        a=candidate:3 1 UDP 1677729535 127.0.0.1 50002 typ srflx raddr 0.0.0.0 rport 0
        a=ice-ufrag:Qx7/
        a=ice-pwd:0123456789abcdefghij+/AB
        a=ice-options:trickle
        a=fingerprint:sha-256 00:01:02:03:04:05:06:07:08:09:0A:0B:0C:0D:0E:0F:10:11:12:13:14:15:16:17:18:19:1a:1b:1c:1d:1e:1f
        a=setup:actpass
        a=mid:data
        a=sctp-port:5000
        a=max-message-size:262144

        """;

    /// <summary>An offer without a candidate, so that its answerer sends nothing anywhere.</summary>
    internal static string CreateIdleOffer(string fragment) =>
        SdpCodec.Encode(SdpCodec.Decode(Offer.Replace("Qx7/", fragment)) with { Candidates = [] });

    [Theory]
    [InlineData("", "\r\n")]
    [InlineData("", "\n")]
    [InlineData("\uFEFF", " \r\n")]
    public void An_offer_keeps_only_the_candidates_that_can_be_used(string start, string lineEnd)
    {
        var offer = SdpCodec.Decode(start + Offer.ReplaceLineEndings(lineEnd));

        Assert.Equal(new IceCredentials("Qx7/", "0123456789abcdefghij+/AB"), offer.Ice);
        Assert.Equal(Enumerable.Range(0, 32).Select(i => (byte)i), offer.Fingerprint);
        Assert.Equal((DtlsSetup.ActPass, "data", 262_144), (offer.Setup, offer.MediaId, offer.MaxMessageBytes));
        Assert.Equal(
            [new Candidate(CandidateKind.ServerReflexive, IPEndPoint.Parse("127.0.0.1:50002"), 1_677_729_535)],
            offer.Candidates);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void What_is_written_is_read_again_in_either_syntax(bool usesSctpMap)
    {
        var description = SdpCodec.Decode(Offer) with { UsesSctpMap = usesSctpMap, SctpPort = 5_001 };

        var again = SdpCodec.Decode(SdpCodec.Encode(description));

        Assert.Equal(description.Candidates, again.Candidates);
        Assert.Equal(description.Fingerprint, again.Fingerprint);
        Assert.Equal(
            description, again with { Candidates = description.Candidates, Fingerprint = description.Fingerprint });
    }

    [Theory]
    [InlineData("v=0", "{\"type\":\"offer\"}", "does not begin with v=0")]
    [InlineData("m=application", "x=", "create one before the offer")]
    [InlineData("c=IN", "m=audio 9 UDP/TLS/RTP/SAVPF 111\nc=IN", "no audio or video")]
    [InlineData("a=ice-ufrag", "a=other", "has no a=ice-ufrag")]
    [InlineData("abcdefghij", "", "a=ice-pwd must have 22 to 256")]
    [InlineData("mid:data", "mid:da ta", "a=mid must have")]
    [InlineData("sha-256", "sha-1", "has no a=fingerprint:sha-256")]
    [InlineData(":1f", "", "must have 32 bytes")]
    [InlineData("actpass", "holdconn", "a=setup must be")]
    [InlineData("size:262144", "size:1", "at least 1024")]
    [InlineData("port:5000", "port:70000", "no valid SCTP port")]
    public void A_refusal_names_its_cause(string part, string replacement, string cause)
    {
        var changed = Offer.Replace(part, replacement, StringComparison.Ordinal);

        Assert.Contains(cause, Assert.Throws<MalformedException>(() => SdpCodec.Decode(changed)).Message);
    }
}
