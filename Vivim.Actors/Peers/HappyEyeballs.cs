using System.Net;
using System.Net.Sockets;

namespace Vivim.Actors.Peers;

/// <summary>Races attempts to connect, so that a silent address costs only its head start (RFC 8305).</summary>
public static class HappyEyeballs
{
    /// <summary>The addresses of one name that are tried. Its owner could list hundreds.</summary>
    private const int MaxAddresses = 8;

    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);

    /// <summary>Connects to one of a host's addresses. The IP versions take turns.</summary>
    /// <param name="addresses">In the resolver's order.</param>
    /// <exception cref="SocketException">All attempts have failed.</exception>
    public static Task<T> Connect<T>(
        IEnumerable<IPAddress> addresses,
        Func<IPAddress, CancellationToken, Task<T>> connect,
        TimeProvider clock,
        CancellationToken cancellation)
        where T : IDisposable
    {
        var ranked = addresses.Distinct()
            .GroupBy(address => address.AddressFamily)
            .SelectMany(family => family.Index())
            .OrderBy(one => one.Index)
            .Select(one => one.Item);
        return Race([.. ranked.Take(MaxAddresses)], connect, ChooseFailure, clock, cancellation);
    }

    /// <summary>
    /// Returns the first attempt that succeeds. It cancels the others, and disposes of any that succeed too.
    /// </summary>
    /// <param name="fail">Makes the exception from the failures of all targets. A cancelled attempt has null.</param>
    public static async Task<T> Race<TTarget, T>(
        IReadOnlyList<TTarget> ranked,
        Func<TTarget, CancellationToken, Task<T>> attempt,
        Func<IReadOnlyList<Exception?>, Exception> fail,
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
        foreach (var loser in attempts.Where(one => one != winner && one.IsCompletedSuccessfully))
        {
            (await loser).Dispose();
        }

        if (winner is not null) return await winner;
        cancellation.ThrowIfCancellationRequested();
        throw fail(attempts.ConvertAll(one => one.Exception?.InnerException));
    }

    /// <summary>A refusal comes from the host, so it says more than a missing route for the other IP version.</summary>
    private static Exception ChooseFailure(IReadOnlyList<Exception?> failures) =>
        failures.FirstOrDefault(one => one is SocketException { SocketErrorCode: SocketError.ConnectionRefused })
        ?? failures.FirstOrDefault(one => one is not null)
        ?? new SocketException((int)SocketError.NoData);
}
