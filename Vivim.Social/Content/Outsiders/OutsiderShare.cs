using Vivim.Protocol.Content;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content.Outsiders;

/// <summary>What a node spends on one kind of outsiders. Strangers have their own share, so they starve nobody. Thread-safe.</summary>
/// <param name="asks">The turns for small answers.</param>
/// <param name="reads">The turns for trees and leaves.</param>
/// <param name="bytesPerSecond">The sustained rate. A burst may have as many bytes again.</param>
internal sealed class OutsiderShare(KeyedLimiter asks, KeyedLimiter reads, int bytesPerSecond, TimeProvider clock) : IDisposable
{
    private const int MaxReaders = 8;

    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReaderDuration = TimeSpan.FromSeconds(30);

    private readonly Lock gate = new();
    private readonly long createdAt = clock.GetTimestamp();

    /// <summary>The latest open files, so that not every leaf costs a survey and a tree. The oldest comes first.</summary>
    private readonly List<(ContentReader Reader, TimeSpan OpenedAt)> readers = [];

    /// <summary>When the rate will have paid for all work so far.</summary>
    private TimeSpan paidAt;

    public KeyedLimiter Asks => asks;

    public KeyedLimiter Reads => reads;

    private TimeSpan Now => clock.GetElapsedTime(createdAt);

    /// <summary>Waits until the rate allows more work.</summary>
    public Task Pace()
    {
        lock (gate) return paidAt - Burst - Now is { Ticks: > 0 } wait ? Task.Delay(wait, clock) : Task.CompletedTask;
    }

    public void Charge(long bytes)
    {
        lock (gate) paidAt = (paidAt > Now ? paidAt : Now) + TimeSpan.FromSeconds((double)bytes / bytesPerSecond);
    }

    public ContentReader? ReaderOf(Cid file)
    {
        lock (gate)
        {
            readers.RemoveAll(entry => Now - entry.OpenedAt >= ReaderDuration);
            return readers.Find(entry => entry.Reader.Tree.Cid == file).Reader;
        }
    }

    public void Remember(ContentReader reader)
    {
        lock (gate)
        {
            if (readers.Count == MaxReaders) readers.RemoveAt(0);
            readers.Add((reader, Now));
        }
    }

    public void Forget(Cid file)
    {
        lock (gate) readers.RemoveAll(entry => entry.Reader.Tree.Cid == file);
    }

    public void Dispose()
    {
        asks.Dispose();
        reads.Dispose();
    }
}
