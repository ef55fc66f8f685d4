using System.Buffers.Binary;
using System.Diagnostics;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Storage.Sqlite;

namespace Vivim.Benchmarks;

/// <summary>What one process measured.</summary>
/// <param name="StartSeconds">To open the state, and to apply as many changes as a start may have to replay.</param>
/// <param name="UpdatesPerSecond">The median of the rounds, each of which ends with all its changes on the disk.</param>
internal sealed record StateRun(long Keys, double StartSeconds, double UpdatesPerSecond, double PeakRssMb);

/// <summary>Applies blocks of random updates to a state, and flushes them in the background as a node does.</summary>
internal sealed class StateLoad(LedgerState state, SqliteStateStore store, int keys)
{
    private const int UpdatesPerBlock = 5_000;
    private const int BlocksPerRound = 60;
    private const double ShareOfExistingKeys = 0.8;

    private readonly Random random = new((int)state.Height);
    private Task? flushing;

    public static StateRun Run(string file, int keys, long budget, int rounds)
    {
        var clock = Stopwatch.StartNew();
        using var store = new SqliteStateStore(file);
        var state = new LedgerState(store, treeBudget: budget);
        var load = new StateLoad(state, store, keys);
        // A crash may lose the flush under way, and the changes that have gathered for the next.
        var blocks = 0;
        for (; !state.FlushIsDue; blocks++) load.ApplyBlock();
        for (; blocks > 0; blocks--) load.ApplyBlock();
        var start = clock.Elapsed.TotalSeconds;
        load.StartFlush();
        load.FinishFlush();
        var rates = Enumerable.Range(0, rounds).Select(_ => load.MeasureRound()).Order().ToList();
        return new StateRun(
            state.KeyCount,
            Math.Round(start, 1),
            Math.Round(rates.ElementAtOrDefault(rounds / 2)),
            Math.Round(ChainBenchmark.PeakRssMb(Environment.ProcessId)));
    }

    /// <summary>A key as long as a follow's. Keys ascend with their number.</summary>
    public static byte[] KeyOf(int number, long variant)
    {
        var key = new byte[1 + (2 * Hash256.Size)];
        BinaryPrimitives.WriteInt32BigEndian(key.AsSpan(1), number);
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(1 + Hash256.Size), variant);
        return key;
    }

    private double MeasureRound()
    {
        var clock = Stopwatch.StartNew();
        for (var block = 0; block < BlocksPerRound; block++)
        {
            ApplyBlock();
            if (flushing is { IsCompleted: true }) FinishFlush();
            if (state.FlushIsDue) StartFlush();
        }

        StartFlush();
        FinishFlush();
        return BlocksPerRound * UpdatesPerBlock / clock.Elapsed.TotalSeconds;
    }

    private void ApplyBlock()
    {
        var changes = new Dictionary<byte[], byte[]?>(KeyComparer.Instance);
        while (changes.Count < UpdatesPerBlock)
        {
            var variant = random.NextDouble() < ShareOfExistingKeys ? 0 : random.NextInt64();
            changes[KeyOf(random.Next(keys), variant)] = BitConverter.GetBytes(random.NextInt64());
        }

        state.Apply(state.Height + 1, changes);
    }

    private void StartFlush()
    {
        FinishFlush();
        var flush = state.BeginFlush()!;
        flushing = Task.Run(() => store.Write(flush.Height, flush.Changes, flush.Pages));
    }

    private void FinishFlush()
    {
        flushing?.GetAwaiter().GetResult();
        flushing = null;
        state.CompleteFlush();
    }
}
