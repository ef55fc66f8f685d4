using Vivim.Agents.Assistants.V1;

namespace Vivim.Agents.Assistants.Answers;

/// <summary>A turn that is under way. The person's entity steers it, and its runner reads it. Thread-safe.</summary>
internal sealed class AnswerRun(AnswerId first, CancellationTokenSource timeout, CancellationTokenSource stop)
{
    /// <summary>An answer that takes longer is cut.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    private volatile AnswerId? answer = first;

    /// <summary>The round that is being written, or null once the entity expects no more.</summary>
    public AnswerId? Answer => answer;

    public CancellationToken TimedOut { get; } = timeout.Token;

    /// <summary>The person has stopped the answer, or the run has ended.</summary>
    public CancellationToken Stopped { get; } = stop.Token;

    public static AnswerRun Begin(AnswerId first, TimeProvider clock) => new(first, new(Timeout, clock), new());

    public void Continue(AnswerId next)
    {
        answer = next;
        timeout.CancelAfter(Timeout);
    }

    public void Stop() => stop.CancelAsync();

    public void End()
    {
        answer = null;
        timeout.Dispose();
        Stop();
    }
}
