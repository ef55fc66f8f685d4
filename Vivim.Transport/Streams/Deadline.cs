namespace Vivim.Transport.Streams;

/// <summary>A token that is cancelled after a time, or together with another token.</summary>
internal sealed class Deadline : IDisposable
{
    private readonly CancellationTokenSource source;
    private readonly CancellationTokenRegistration link;
    private readonly CancellationToken outer;

    public Deadline(TimeSpan limit, TimeProvider clock, CancellationToken outer = default)
    {
        (source, this.outer) = (new CancellationTokenSource(limit, clock), outer);
        link = outer.Register(source.Cancel);
    }

    public CancellationToken Token => source.Token;

    /// <summary>Whether the time has run out. False if the other token was cancelled.</summary>
    public bool HasPassed => source.IsCancellationRequested && !outer.IsCancellationRequested;

    public void Dispose()
    {
        link.Dispose();
        source.Dispose();
    }
}
