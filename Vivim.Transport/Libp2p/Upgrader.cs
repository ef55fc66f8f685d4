using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Multistream;
using Vivim.Transport.Noise;
using Vivim.Transport.Yamux;

namespace Vivim.Transport.Libp2p;

/// <summary>
/// Secures a raw connection and agrees on its muxer (libp2p/specs, connections, "Upgrading Connections"). Thread-safe.
/// The dialer has one proposal, so it sends the first Noise message right behind it. With TCP's own, the handshake takes two round trips.
/// </summary>
internal sealed class Upgrader(SigningKey key) : IDisposable
{
    private readonly NoiseSecurity noise = new(key, [YamuxCore.ProtocolId]);

    /// <exception cref="AttemptException">Another peer answers, or the two sides have no protocol in common.</exception>
    public Task<Secured> Outbound(Stream raw, PeerId dialled, CancellationToken cancellation) =>
        Outbound(raw, dialled, onProven: null, cancellation);

    /// <inheritdoc cref="Outbound(Stream, PeerId, CancellationToken)"/>
    /// <param name="onProven">Runs after one round trip, when the peer has proven its id.</param>
    public async Task<Secured> Outbound(Stream raw, PeerId dialled, Action? onProven, CancellationToken cancellation)
    {
        await raw.WriteAsync(MultistreamCore.Proposal(NoiseSecurity.ProtocolId), cancellation);
        var secured = await noise.Initiate(raw, () => ConfirmNoise(raw, cancellation), Check, cancellation);
        if (NamesYamux(secured)) return secured;
        await secured.Stream.WriteAsync(MultistreamCore.Proposal(YamuxCore.ProtocolId), cancellation);
        return await Negotiation.Confirm(secured.Stream, YamuxCore.ProtocolId, cancellation)
            ? secured
            : throw new AttemptException(DialCause.NoCommonMuxer, $"no common muxer: the peer refuses {YamuxCore.ProtocolId}");

        void Check(PeerId peer)
        {
            RequireDialled(peer, dialled);
            onProven?.Invoke();
        }
    }

    /// <summary>Runs the handshake only until the other end has proven its id.</summary>
    /// <exception cref="AttemptException">Another peer answers, or it does not speak Noise.</exception>
    public async Task Probe(Stream raw, PeerId dialled, CancellationToken cancellation)
    {
        await raw.WriteAsync(MultistreamCore.Proposal(NoiseSecurity.ProtocolId), cancellation);
        RequireDialled(await noise.Challenge(raw, () => ConfirmNoise(raw, cancellation), cancellation), dialled);
    }

    /// <exception cref="AttemptException">The two sides have no muxer in common.</exception>
    public async Task<Secured> Inbound(Stream raw, CancellationToken cancellation)
    {
        await Negotiation.Accept(raw, protocol => protocol == NoiseSecurity.ProtocolId, cancellation);
        var secured = await noise.Respond(raw, cancellation);
        if (!NamesYamux(secured)) await Negotiation.Accept(secured.Stream, protocol => protocol == YamuxCore.ProtocolId, cancellation);
        return secured;
    }

    public void Dispose() => noise.Dispose();

    private static async Task ConfirmNoise(Stream raw, CancellationToken cancellation)
    {
        if (!await Negotiation.Confirm(raw, NoiseSecurity.ProtocolId, cancellation))
            throw new AttemptException(DialCause.NoCommonSecurity, $"no common security: the peer refuses {NoiseSecurity.ProtocolId}");
    }

    private static void RequireDialled(PeerId peer, PeerId dialled)
    {
        if (peer != dialled) throw new AttemptException(DialCause.OtherPeer, $"another peer answers there: {peer}");
    }

    /// <returns>False if the peer has named no muxer, so that the two sides must negotiate one.</returns>
    private static bool NamesYamux(Secured secured) => secured.Muxers switch
    {
        [] => false,
        var muxers when muxers.Contains(YamuxCore.ProtocolId) => true,
        var muxers => throw new AttemptException(
            DialCause.NoCommonMuxer,
            $"no common muxer: the peer speaks {PrintableText.Of(string.Join(", ", muxers), 128)}, and this node {YamuxCore.ProtocolId}"),
    };
}
