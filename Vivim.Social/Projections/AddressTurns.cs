namespace Vivim.Social.Projections;

/// <summary>
/// Lets each address have one piece of work on some threads. Those work in order of arrival, so addresses take turns.
/// Unlike <c>CallerTurns</c>, it never gives one address all threads, because a read here may take seconds.
/// </summary>
internal sealed class AddressTurns
{
    private readonly Dictionary<string, Task> last = [];

    /// <summary>Runs work after all earlier work of its address. The gateway's limit on calls bounds how much can wait.</summary>
    public async Task<T> Run<T>(string origin, Func<Task<T>> work, CancellationToken cancellation)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task? earlier;
        lock (last)
        {
            earlier = last.GetValueOrDefault(origin);
            last[origin] = done.Task;
        }

        try
        {
            // Not cancelled, or a caller who hangs up would let its next call overtake the running one.
            if (earlier is not null) await earlier;
            cancellation.ThrowIfCancellationRequested();
            return await work();
        }
        finally
        {
            lock (last)
            {
                if (last[origin] == done.Task) last.Remove(origin);
            }

            done.SetResult();
        }
    }
}
