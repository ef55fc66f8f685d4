using System.Net;
using Vivim.Protocol.Encoding;
using Vivim.Transport.WebRtc.Stun;

namespace Vivim.Tests.Transport.WebRtc;

/// <summary>The vectors are those of RFC 5769, sections 2.1 to 2.3.</summary>
public sealed class StunCodecTests
{
    internal const string Request =
        "000100582112a442b7e7a701bc34d686fa87dfae802200105354554e207465737420636c69656e74002400046e0001ff80290008"
        + "932ff9b151263b36000600096576746a3a68367659202020000800149aeaa70cbfd8cb56781ef2b5b2d3f249c1b571a2"
        + "80280004e57a3bcf";

    internal const string Ip4Response =
        "0101003c2112a442b7e7a701bc34d686fa87dfae8022000b7465737420766563746f7220002000080001a147e112a643"
        + "000800142b91f599fd9e90c38c7489f92af9ba53f06be7d780280004c07d4c96";

    internal const string Ip6Response =
        "010100482112a442b7e7a701bc34d686fa87dfae8022000b7465737420766563746f7220002000140002a1470113a9faa5d3f179"
        + "bc25f4b5bed2b9d900080014a382954e4be67bf11784c97c8292c275bfe3ed4180280004c8fb0b4c";

    private static readonly byte[] Key = [.. "VOkJxbRl1RmTxUk/WvJxBt"u8];

    [Fact]
    public void The_sample_request_decodes_and_only_its_own_password_has_signed_it()
    {
        var request = StunCodec.Decode(Convert.FromHexString(Request));

        Assert.Equal((StunMethod.Binding, StunClass.Request), (request.Method, request.Class));
        Assert.Equal("evtj:h6vY", request.FindText(StunAttribute.Username));
        Assert.Equal(0x6e0001ffu, request.FindNumber(StunAttribute.Priority));
        Assert.True(request.IsSignedWith(Key));
        Assert.False(request.IsSignedWith([.. Key, 1]));
    }

    [Theory]
    [InlineData(Ip4Response, "192.0.2.1:32853")]
    [InlineData(Ip6Response, "[2001:db8:1234:5678:11:2233:4455:6677]:32853")]
    public void The_sample_responses_name_their_addresses_as_this_program_writes_them(string hex, string address)
    {
        var response = StunCodec.Decode(Convert.FromHexString(hex));
        var own = new StunMessage(StunMethod.Binding, StunClass.Success, response.Id)
            .Add(StunAttribute.XorMappedAddress, IPEndPoint.Parse(address));

        Assert.Equal(StunClass.Success, response.Class);
        Assert.True(response.IsSignedWith(Key));
        Assert.Equal(IPEndPoint.Parse(address), response.FindAddress(StunAttribute.XorMappedAddress));
        Assert.Equal(response.Find(StunAttribute.XorMappedAddress), own.Find(StunAttribute.XorMappedAddress));
    }

    [Fact]
    public void No_changed_bit_leaves_a_message_signed()
    {
        var genuine = Convert.FromHexString(Request);
        // The fingerprint's own type is left alone: under another, it is one of the ignored attributes at the end.
        foreach (var bit in Enumerable.Range(0, 8 * (genuine.Length - 8)))
        {
            byte[] changed = [.. genuine];
            changed[bit / 8] ^= (byte)(1 << (bit % 8));
            var isSigned = false;
            var failure = Record.Exception(() => isSigned = StunCodec.Decode(changed).IsSignedWith(Key));
            Assert.True(failure is MalformedException || (failure is null && !isSigned), $"bit {bit}: {failure}");
        }
    }

    [Fact]
    public void An_attribute_behind_the_integrity_is_ignored()
    {
        var message = new StunMessage(StunMethod.Binding, StunClass.Request, 1);
        byte[] forged = [.. StunCodec.Encode(message, Key)[..^8], 0, (byte)StunAttribute.UseCandidate, 0, 0];
        forged[3] -= 4;

        var decoded = StunCodec.Decode(forged);

        Assert.True(decoded.IsSignedWith(Key));
        Assert.Null(decoded.Find(StunAttribute.UseCandidate));
    }
}
