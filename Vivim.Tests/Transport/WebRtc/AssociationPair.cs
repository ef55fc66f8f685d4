using System.Net;
using System.Security.Cryptography;
using Vivim.Transport.WebRtc;
using Vivim.Transport.WebRtc.Channels;
using Vivim.Transport.WebRtc.Ice;

namespace Vivim.Tests.Transport.WebRtc;

/// <summary>An offer and its answer, whose ends use only loopback.</summary>
internal sealed record AssociationPair(Association Offerer, Association Answerer)
{
    /// <summary>Generous, so that a busy machine finds its path.</summary>
    public static readonly WebRtcOptions Options = new() { PathTimeout = TimeSpan.FromSeconds(60) };

    public static ICandidateFilter Loopback { get; } = new LoopbackFilter();

    /// <param name="changeOffer">What happens to the offer on its way.</param>
    public static async Task<AssociationPair> Begin(
        WebRtcEndpoint endpoint, Func<string, string>? changeOffer = null, Func<string, string>? changeAnswer = null)
    {
        var offerer = await endpoint.Offer(Loopback, default);
        var offer = await offerer.LocalDescription;
        var received = endpoint.ReadOffer(changeOffer?.Invoke(offer) ?? offer);
        var answerer = await endpoint.Answer(received, Loopback, default);
        var answer = await answerer.LocalDescription;
        offerer.AcceptAnswer(changeAnswer?.Invoke(answer) ?? answer);
        return new AssociationPair(offerer, answerer);
    }

    /// <summary>Reads until a channel ends, or has given this many bytes.</summary>
    public static async Task<byte[]> Read(DataChannel channel, int maxBytes)
    {
        var bytes = new byte[maxBytes];
        var total = 0;
        while (total < maxBytes && await channel.Read(bytes.AsMemory(total), default) is > 0 and var count)
        {
            total += count;
        }

        return bytes[..total];
    }

    /// <summary>Sends random bytes both ways at once, and checks that they arrive.</summary>
    public async Task Exchange(int length)
    {
        var one = (await Offerer.Opened).Channel;
        var other = (await Answerer.Opened).Channel;
        await Task.WhenAll(Send(one, other), Send(other, one)).WaitAsync(TimeSpan.FromMinutes(1));

        async Task Send(DataChannel from, DataChannel to)
        {
            var bytes = RandomNumberGenerator.GetBytes(length);
            var reading = Read(to, length);
            await from.Write(bytes, default);
            var read = await reading;
            Assert.True(bytes.AsSpan().SequenceEqual(read), $"{read.Length} bytes have arrived, and differ");
        }
    }

    private sealed class LoopbackFilter : ICandidateFilter
    {
        public IPAddress Source => IPAddress.Loopback;

        public bool MayTell(IPEndPoint own) => own.Address.Equals(Source);

        public bool MayCheck(IPEndPoint remote) => remote.Address.Equals(Source);
    }
}
