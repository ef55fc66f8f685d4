using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Connections;

/// <summary>Tries a peer's addresses with a head start for the better ones, as Happy Eyeballs does (RFC 8305 §5).</summary>
internal static class DialRace
{
    /// <summary>Returns the first attempt that succeeds. It cancels the others, and disposes of any that succeed too.</summary>
    /// <param name="attempt">Throws <see cref="AttemptException"/> if it fails.</param>
    /// <exception cref="DialException">All attempts have failed.</exception>
    public static Task<T> Run<T>(
        PeerId peer,
        IReadOnlyList<Multiaddr> ranked,
        Func<Multiaddr, CancellationToken, Task<T>> attempt,
        TimeProvider clock,
        CancellationToken cancellation)
        where T : IDisposable
    {
        return HappyEyeballs.Race(ranked, attempt, Fail, clock, cancellation);

        DialException Fail(IReadOnlyList<Exception?> failures) => new(peer, [.. ranked.Zip(failures, FailureOf)]);
    }

    private static DialFailure FailureOf(Multiaddr address, Exception? failure) =>
        new(address, (failure as AttemptException)?.Cause ?? DialCause.Handshake, failure?.Message ?? "the attempt was cancelled");
}
