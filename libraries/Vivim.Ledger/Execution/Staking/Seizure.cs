using Vivim.Ledger.State;
using Vivim.Protocol.Keys;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>What a slash has taken from a candidate's own pool, and from its unbonding pools by epoch.</summary>
internal sealed record Seizure(ulong Bonded, IReadOnlyList<(ulong Epoch, ulong Amount)> ByEpoch)
{
    /// <summary>Bounds a slash's reads and its escrow's size. Evidence never reaches this far.</summary>
    public const int MaxEpochs = 2_048;

    public ulong Total => ByEpoch.Aggregate(Bonded, (sum, pool) => checked(sum + pool.Amount));

    /// <summary>
    /// Takes a share of all stake that has backed a validator in a slot or later. The caller books it.
    /// </summary>
    public static Seizure Take(PublicKey validator, ulong ppm, ulong sinceSlot, BlockEffects block)
    {
        var state = block.State;
        var bonded = 0UL;
        if (Candidate.Read(state, validator) is { } candidate)
        {
            bonded = Ratio.TakePpm(candidate.Pool.Tokens, ppm);
            (candidate with { Pool = candidate.Pool.Remove(bonded) }).Write(state);
        }

        var first = Unbonding.GetFirstBackingEpoch(sinceSlot, block.AllParameters.Governance);
        var unbonding = new List<(ulong, ulong)>();
        for (var epoch = Math.Max(first, block.Epoch - Math.Min(block.Epoch, MaxEpochs - 1)); epoch <= block.Epoch; epoch++)
        {
            var pool = Unbonding.Read(state, validator, epoch);
            var amount = Ratio.TakePpm(pool.Tokens, ppm);
            if (amount == 0) continue;
            Unbonding.Write(state, validator, epoch, pool.Remove(amount));
            unbonding.Add((epoch, amount));
        }

        return new Seizure(bonded, unbonding);
    }

    /// <summary>Puts the tokens back into the pools that still have shares.</summary>
    /// <returns>What those have got.</returns>
    public ulong Refund(WriteSet state, PublicKey validator)
    {
        var refunded = 0UL;
        if (Candidate.Read(state, validator) is { } candidate)
        {
            (candidate with { Pool = candidate.Pool.Add(Bonded) }).Write(state);
            refunded = Bonded;
        }

        foreach (var (epoch, amount) in ByEpoch)
        {
            var pool = Unbonding.Read(state, validator, epoch);
            if (pool.Shares == 0) continue;
            Unbonding.Write(state, validator, epoch, pool.Add(amount));
            refunded += amount;
        }

        return refunded;
    }
}
