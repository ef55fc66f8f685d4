using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Consensus;

/// <summary>
/// Chooses the proposer for each round of one height, using CometBFT's weighted proposer priority. Validators propose in proportion to
/// their power, and cannot gain a turn by leaving and rejoining. Immutable.
/// An election adds each validator's power to its priority. The highest priority wins, and the lower key breaks a tie. The winner's
/// priority then drops by the total power. Before each election, the priorities are scaled down if their spread exceeds twice the total
/// power, and their average is subtracted.
/// </summary>
public sealed class ProposerRotation
{
    /// <summary>The highest supported round. A height that needs more rounds has other problems.</summary>
    public const uint MaxRound = 10_000;

    private readonly long[] priorities;
    private readonly Lock gate = new();
    private readonly List<int> elected = [];
    private long[] latest;

    private ProposerRotation(ValidatorSet validators, long[] priorities)
    {
        Validators = validators;
        this.priorities = priorities;
        latest = priorities;
    }

    /// <summary>The validators of the height.</summary>
    public ValidatorSet Validators { get; }

    /// <summary>
    /// Each validator's priority before the height's first election, in the order of the set.
    /// Its magnitude never exceeds three times the total power.
    /// </summary>
    public IReadOnlyList<long> Priorities => priorities;

    /// <summary>The rotation of height 1: all priorities are 0.</summary>
    public static ProposerRotation Start(ValidatorSet validators) => new(validators, new long[validators.Count]);

    /// <summary>
    /// Returns the proposer of a round. Each further round runs one more election, so all rounds up to r cost r elections in total.
    /// Thread-safe.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The round is above <see cref="MaxRound"/>.</exception>
    public PublicKey Proposer(uint round)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(round, MaxRound);
        lock (gate)
        {
            while (elected.Count <= round)
            {
                (latest, var winner) = Elect(latest);
                elected.Add(winner);
            }

            return Validators[elected[(int)round]].Key;
        }
    }

    /// <summary>
    /// The rotation of the next height if the set is unchanged. It advances by one election, however many rounds this height takes.
    /// </summary>
    public ProposerRotation Next() => new(Validators, Elect(priorities).Priorities);

    /// <summary>
    /// The rotation of the next height if the set changes. A remaining validator keeps its priority. A new validator starts at -1.125 times
    /// the combined power of the old and new validators, so leaving and rejoining never pays.
    /// </summary>
    public ProposerRotation Change(ValidatorSet next)
    {
        var now = Elect(priorities).Priorities;
        Int128 together = next.TotalPower;
        for (var i = 0; i < Validators.Count; i++)
        {
            if (next.IndexOf(Validators[i].Key) < 0) together += Validators[i].Power;
        }

        var changed = new Int128[next.Count];
        for (var i = 0; i < changed.Length; i++)
        {
            var index = Validators.IndexOf(next[i].Key);
            changed[i] = index < 0 ? -(together + (together >> 3)) : now[index];
        }

        return new ProposerRotation(next, Narrow(ScaleAndCentre(changed, next)));
    }

    /// <summary>Writes only the priorities, because the reader already knows the set.</summary>
    public void Encode(CanonicalWriter writer)
    {
        foreach (var priority in priorities) writer.I64(priority);
    }

    /// <summary>Reads what <see cref="Encode"/> wrote for the same set.</summary>
    /// <exception cref="MalformedException">The input is truncated or has a priority beyond three times the total power.</exception>
    public static ProposerRotation Decode(ref CanonicalReader reader, ValidatorSet validators)
    {
        var limit = 3 * (Int128)validators.TotalPower;
        var read = new long[validators.Count];
        for (var i = 0; i < read.Length; i++)
        {
            read[i] = reader.I64();
            if (read[i] > limit || read[i] < -limit)
                throw new MalformedException($"a proposer priority of {read[i]} under a total power of {validators.TotalPower}");
        }

        return new ProposerRotation(validators, read);
    }

    private (long[] Priorities, int Winner) Elect(long[] before)
    {
        var after = ScaleAndCentre([.. before.Select(priority => (Int128)priority)], Validators);
        var winner = 0;
        for (var i = 0; i < after.Length; i++)
        {
            after[i] += Validators[i].Power;
            if (after[i] > after[winner]) winner = i;
        }

        after[winner] -= Validators.TotalPower;
        return (Narrow(after), winner);
    }

    /// <summary>Limits the spread to twice the total power, rounding towards zero. Then shifts the average to 0 or just above.</summary>
    private static Int128[] ScaleAndCentre(Int128[] values, ValidatorSet validators)
    {
        var window = 2 * (Int128)validators.TotalPower;
        var spread = values.Max() - values.Min();
        if (spread > window)
        {
            var ratio = (spread + window - 1) / window;
            for (var i = 0; i < values.Length; i++) values[i] /= ratio;
        }

        var average = FloorDivide(values.Aggregate(Int128.Zero, static (sum, priority) => sum + priority), values.Length);
        for (var i = 0; i < values.Length; i++) values[i] -= average;
        return values;
    }

    private static Int128 FloorDivide(Int128 dividend, int divisor)
    {
        var (quotient, remainder) = Int128.DivRem(dividend, divisor);
        return remainder < 0 ? quotient - 1 : quotient;
    }

    // Priorities lie within twice the total power of zero after centring, and within three times after an election.
    // The total power is at most an eighth of 2^64, so they fit in 64 bits.
    private static long[] Narrow(Int128[] values) => [.. values.Select(priority => checked((long)priority))];
}
