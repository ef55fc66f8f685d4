namespace Vivim.Extensions;

/// <summary>What a step can ask of its <see cref="Loop"/>. The default value runs a step by hand, without limits.</summary>
public readonly struct LoopStep
{
    private readonly ILoopRunner? runner;

    internal LoopStep(ILoopRunner runner, CancellationToken cancellation)
    {
        this.runner = runner;
        Cancellation = cancellation;
    }

    /// <summary>Cancelled when the loop stops or a step times out, but not when this step ends.</summary>
    public CancellationToken Cancellation { get; }

    /// <summary>Reports that the work so far has succeeded, and waits for more. No limit applies to the wait.</summary>
    public Task Idle(Task wait) => runner?.Idle(wait) ?? wait;

    /// <summary>Idles until a task ends, in whatever way, or until a time has passed.</summary>
    public Task Idle(Task wait, TimeSpan atMost, TimeProvider clock)
    {
        return Idle(Ignore(wait.WaitAsync(atMost, clock, Cancellation)));

        static async Task Ignore(Task task) => await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Lets other loops run between two pieces of long work, and starts the timeout anew.</summary>
    public Task Yield() => runner?.Yield() ?? Task.CompletedTask;

    /// <summary>
    /// Starts work that mostly waits, such as a dial, unless work with this key is under way. It outlasts the step, and
    /// ends with the loop. Its time on a thread counts against the owner's share.
    /// If it throws, the loop has a fault.
    /// </summary>
    public void Fork(object key, Func<CancellationToken, Task> work) =>
        (runner ?? throw new InvalidOperationException("only a running loop can fork")).Fork(key, work);

    /// <summary>Exports how many items wait for this loop.</summary>
    public void ReportBacklog(long items) => runner?.ReportBacklog(items);
}
