using System.Text;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;
using Vivim.Transport.WebRtc;

namespace Vivim.Transport.DataChannels;

/// <summary>
/// Carries an offer and its answer over a connection that exists already, each as one frame. Any other text in the
/// answer's place says why the offer is refused.
/// </summary>
internal static class StreamSignaling
{
    private const int MaxReasonLength = 200;

    private static readonly TimeSpan OfferTimeout = TimeSpan.FromSeconds(10);

    /// <returns>The answer.</returns>
    /// <exception cref="IOException">The peer has not answered the offer.</exception>
    public static async Task<string> Send(Libp2pConnection connection, string offer, CancellationToken cancellation)
    {
        await using var stream = await connection.OpenStream(ProtocolIds.WebRtcSignaling, cancellation);
        await stream.WriteFrame(Encoding.UTF8.GetBytes(offer), cancellation);
        var answer = Encoding.UTF8.GetString(await stream.ReadFrame(WebRtcEndpoint.MaxSdpBytes, cancellation));
        return answer.StartsWith("v=0", StringComparison.Ordinal)
            ? answer
            : throw new AttemptException(
                DialCause.Handshake, $"the peer refuses the offer: {PrintableText.Of(answer, MaxReasonLength)}");
    }

    /// <param name="answer">Returns the answer to an offer, or throws to refuse it.</param>
    public static async Task Serve(
        PeerStream stream,
        Func<string, CancellationToken, Task<string>> answer,
        TimeProvider clock,
        CancellationToken ended)
    {
        using var deadline = new Deadline(OfferTimeout, clock, ended);
        var offer = Encoding.UTF8.GetString(await stream.ReadFrame(WebRtcEndpoint.MaxSdpBytes, deadline.Token));
        string reply;
        try
        {
            reply = await answer(offer, deadline.Token);
        }
        catch (Exception e) when (e is IOException or MalformedException)
        {
            reply = e.Message;
        }

        await stream.WriteFrame(Encoding.UTF8.GetBytes(reply), deadline.Token);
    }
}
