using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Vivim.Tests;

/// <summary>Polls until a condition holds. The generous limit costs time only when a test fails.</summary>
internal static class Eventually
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);

    public static Task Async(Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        ValueAsync(condition, holds => holds, _ => $"this never came true: {what}");

    /// <summary>Returns the first accepted value.</summary>
    /// <param name="failure">Makes the failure message from the last value.</param>
    public static async Task<T> ValueAsync<T>(Func<Task<T>> read, Func<T, bool> accept, Func<T, string> failure, TimeSpan? limit = null)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var value = await read();
            if (accept(value)) return value;
            if (clock.Elapsed >= (limit ?? Limit)) Assert.Fail(failure(value));
            await Task.Delay(Poll);
        }
    }
}
