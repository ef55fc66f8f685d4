namespace Vivim.Actors;

/// <summary>Collects the answers to parallel requests without waiting for slow or dead responders.</summary>
public static class PromptAnswers
{
    /// <summary>The minimum wait for the remaining answers once half have arrived.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Returns the answers in request order. Once half have arrived, it waits as long again for the rest, but at least half a second.
    /// </summary>
    /// <param name="asked">The requests. Each must have its own timeout and must not throw.</param>
    /// <returns>The answers, with null for each one that did not arrive in time.</returns>
    public static async Task<IReadOnlyList<T?>> Gather<T>(IReadOnlyList<Task<T?>> asked, TimeProvider clock, CancellationToken cancellation)
        where T : class
    {
        var begun = clock.GetTimestamp();
        var left = asked.ToList<Task>();
        while (left.Count > asked.Count / 2) left.Remove(await Task.WhenAny(left).WaitAsync(cancellation));
        var took = clock.GetElapsedTime(begun);
        await Task.WhenAny(Task.WhenAll(left), Task.Delay(took > Grace ? took : Grace, clock, cancellation));
        cancellation.ThrowIfCancellationRequested();
        var answers = new List<T?>(asked.Count);
        foreach (var one in asked) answers.Add(one.IsCompleted ? await one : null);
        return answers;
    }
}
