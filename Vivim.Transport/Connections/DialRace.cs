using Vivim.Protocol.Peers;

namespace Vivim.Transport.Connections;

/// <summary>Tries a peer's addresses with a head start for the better ones, as Happy Eyeballs does (RFC 8305 §5).</summary>
internal static class DialRace
{
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns the first attempt that succeeds. It cancels the others, and disposes of any that succeed too.</summary>
    /// <param name="attempt">Throws <see cref="AttemptException"/> if it fails.</param>
    /// <exception cref="DialException">All attempts have failed.</exception>
    public static async Task<T> Run<T>(
        PeerId peer,
        IReadOnlyList<Multiaddr> ranked,
        Func<Multiaddr, CancellationToken, Task<T>> attempt,
        TimeProvider clock,
        CancellationToken cancellation)
        where T : IDisposable
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var attempts = new List<Task<T>>();
        Task<T>? winner;
        while ((winner = attempts.Find(one => one.IsCompletedSuccessfully)) is null)
        {
            if (attempts.Count < ranked.Count) attempts.Add(attempt(ranked[attempts.Count], over.Token));
            else if (attempts.TrueForAll(one => one.IsFaulted || one.IsCanceled)) break;
            // An attempt that has failed gives way to the next at once.
            List<Task> events = [.. attempts.Where(one => !one.IsFaulted && !one.IsCanceled)];
            if (events.Count == 0) continue;
            if (attempts.Count < ranked.Count) events.Add(Task.Delay(HeadStart, clock, over.Token));
            await Task.WhenAny(events);
        }

        await over.CancelAsync();
        await ((Task)Task.WhenAll(attempts)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var loser in attempts.Where(one => one != winner && one.IsCompletedSuccessfully)) (await loser).Dispose();
        if (winner is not null) return await winner;
        cancellation.ThrowIfCancellationRequested();
        throw new DialException(peer, [.. ranked.Zip(attempts, (address, one) => FailureOf(address, one.Exception?.InnerException))]);
    }

    private static DialFailure FailureOf(Multiaddr address, Exception? failure) =>
        new(address, (failure as AttemptException)?.Cause ?? DialCause.Handshake, failure?.Message ?? "the attempt was cancelled");
}
