namespace Vivim.Tests;

internal static class TaskEnding
{
    /// <summary>Waits for the task, but no longer than that. A task that fails has ended too.</summary>
    public static async Task<bool> EndsWithin(this Task task, int milliseconds)
    {
        await task.WaitAsync(TimeSpan.FromMilliseconds(milliseconds))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return task.IsCompleted;
    }
}
