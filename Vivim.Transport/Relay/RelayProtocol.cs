using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Relay;

/// <summary>What the two roles of circuit relay v2 share (libp2p/specs, relay/circuit-v2.md).</summary>
internal static class RelayProtocol
{
    /// <summary>From a client to the relay.</summary>
    public const string HopId = "/libp2p/circuit/relay/0.2.0/hop";

    /// <summary>From the relay to a circuit's target.</summary>
    public const string StopId = "/libp2p/circuit/relay/0.2.0/stop";

    public const int MaxMessageBytes = 4 << 10;

    /// <summary>The time for a request and its answer.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private const int MaxReasonLength = 200;

    /// <summary>Sends a request to a relay.</summary>
    /// <returns>The relay's consent.</returns>
    /// <exception cref="AttemptException">
    /// The relay has refused or failed. The message names the relay and the cause.
    /// </exception>
    public static async Task<V1.HopMessage> Ask(PeerStream stream, V1.HopMessage request, CancellationToken cancellation)
    {
        var relay = stream.Connection.Peer;
        V1.HopMessage answer;
        try
        {
            await stream.Confirm(cancellation);
            await stream.WriteMessage(request, cancellation);
            answer = await stream.ReadMessage(V1.HopMessage.Parser, MaxMessageBytes, cancellation);
        }
        catch (ProtocolRefusedException)
        {
            throw Fail(relay, "relays for nobody (peers.relay.serve)");
        }
        catch (Exception e) when (e is IOException or MalformedException)
        {
            throw Fail(relay, $"has not answered: {e.Message}");
        }

        if (answer.Status == V1.RelayStatus.Ok) return answer;
        var what = request.Kind == V1.HopMessage.Types.Kind.Reserve ? "reservation" : "circuit";
        var reason = answer.Reason.Length > 0 ? PrintableText.Of(answer.Reason, MaxReasonLength) : Explain(answer.Status);
        throw Fail(relay, $"has refused the {what}: {reason}");
    }

    /// <param name="what">The sentence's predicate.</param>
    public static AttemptException Fail(PeerId relay, string what) => new(DialCause.Relay, $"the relay {relay} {what}");

    /// <summary>Relays of other implementations send only a status.</summary>
    private static string Explain(V1.RelayStatus status) => status switch
    {
        V1.RelayStatus.ReservationRefused => "its quota of reservations is used up",
        V1.RelayStatus.ResourceLimitExceeded => "its quota of circuits is used up",
        V1.RelayStatus.PermissionDenied => "it does not permit that",
        V1.RelayStatus.ConnectionFailed => "the peer has not accepted it",
        V1.RelayStatus.NoReservation => "the peer has no reservation there",
        _ => $"status {(int)status}",
    };
}
