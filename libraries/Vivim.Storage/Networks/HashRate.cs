using System.Numerics;
using Vivim.Protocol;
using Vivim.Protocol.Mining;

namespace Vivim.Storage.Networks;

/// <summary>Measures how fast this machine mines, for the first target of a new chain.</summary>
public static class HashRate
{
    /// <summary>About the size of a mined header.</summary>
    private const int InputBytes = 272;

    private const int HashesPerSample = 5_000;
    private const int Samples = 40;

    /// <summary>The parameters under which one miner on this machine makes a block in each interval.</summary>
    /// <param name="duty">The share of one core that the miner uses.</param>
    public static WorkParameters Calibrate(uint intervalMs, double duty, TimeProvider clock) => new()
    {
        Target = WorkTarget.FromWork(new BigInteger(Measure(clock) * duty * intervalMs / 1_000)).ToString(),
        IntervalMs = intervalMs,
        HalfLifeMs = WorkParameters.HalfLifeIntervals * intervalMs,
    };

    /// <summary>Hashes per second. The median ignores the samples that other processes have interrupted.</summary>
    private static double Measure(TimeProvider clock)
    {
        var input = new byte[InputBytes];
        var durations = new List<TimeSpan>();
        while (durations.Count < Samples)
        {
            var begun = clock.GetTimestamp();
            for (var i = 0; i < HashesPerSample; i++) input[^1] = Hash256.Of(input).Bytes[0];
            durations.Add(clock.GetElapsedTime(begun));
        }

        durations.Sort();
        return HashesPerSample / Math.Max(durations[Samples / 2].TotalSeconds, 1e-4);
    }
}
