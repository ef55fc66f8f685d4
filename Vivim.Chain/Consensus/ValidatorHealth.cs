using Vivim.Actors.Sharding;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;

namespace Vivim.Chain.Consensus;

/// <summary>Where a validator stands at the height under way.</summary>
/// <param name="HasDecided">It has decided the height, and waits for the ledger.</param>
/// <param name="Unheard">The other validators of the height that have been silent for some seconds.</param>
public sealed record ValidatorPosition(SignerRow Row, bool HasDecided, IReadOnlyList<PublicKey> Unheard);

/// <summary>
/// Judges whether a validator does its part. A pure core. It counts time in ticks, so a suspended process raises no alarm.
/// </summary>
internal sealed class ValidatorHealth(PublicKey key)
{
    private const int NamedValidators = 3;

    // A distant validator misses single blocks, because the fastest two thirds decide.
    private readonly FailureStreak unsigned = new(minCount: 5, TimeSpan.MaxValue);
    private readonly FailureStreak lostTurns = new(minCount: 3, TimeSpan.MaxValue);
    private ChainTip? tip;
    private TimeSpan now;
    private TimeSpan heightBegun;

    /// <summary>Call it every <see cref="ValidatorCore.TickInterval"/>.</summary>
    /// <param name="isCatchingUp">Whether the node is far behind others. Nobody then waits for this validator's votes.</param>
    public void Tick(bool isCatchingUp)
    {
        now += ValidatorCore.TickInterval;
        if (isCatchingUp) Reset();
    }

    /// <summary>Notes the validator's share in a committed block.</summary>
    /// <param name="row">The signer row, before anything of the next height is signed.</param>
    public void Commit(ChainTip reached, SignerRow row)
    {
        var before = tip;
        tip = reached;
        heightBegun = now;
        var index = before?.Validators.IndexOf(key) ?? -1;
        if (index < 0 || before?.Height != reached.Height - 1 || reached.Certificate is not { } certificate)
        {
            Reset();
            return;
        }

        var hasSigned = certificate.Signatures.Any(signature => signature.ValidatorIndex == index)
            || row.Votes.Any(vote => vote.BlockId == reached.BlockId);
        if (hasSigned) unsigned.Reset();
        else unsigned.Add(now, "");

        if (before.Proposers.Proposer(0) != key) return;
        if (certificate.Round == 0) lostTurns.Reset();
        else lostTurns.Add(now, "");
    }

    /// <returns>Null if the validator does its part, or has none.</returns>
    public EntityFault? FindFault(ValidatorPosition position)
    {
        if (tip is null || tip.Validators.IndexOf(key) < 0) return null;
        var waited = now - heightBegun;
        if (waited > TimeSpan.FromMilliseconds(tip.System.Parameters.EmptyBlockIntervalMs) + FailureStreak.Patience)
        {
            // A new incarnation hands its decision to the ledger again.
            var stall = $"no block for {waited.TotalSeconds:N0} s";
            return position.HasDecided
                ? new(EntityHealth.Unhealthy, $"{stall}: it has decided the height, but the ledger has not committed it")
                : new(EntityHealth.Degraded, $"{stall}: {Explain(tip, position, "the validators do not agree on a block")}");
        }

        if (unsigned.IsFault(now))
        {
            var cause = Explain(tip, position, "others decide them before this node has received and judged them");
            return new(EntityHealth.Degraded, $"it has signed none of the last {unsigned.Count} blocks: {cause}");
        }

        if (!lostTurns.IsFault(now)) return null;
        return new(
            EntityHealth.Degraded,
            $"its last {lostTurns.Count} turns to propose have passed without a block: "
            + Explain(tip, position, "its block maker is late, its messages do not arrive, or this node's clock is wrong"));
    }

    private static string Explain(ChainTip tip, ValidatorPosition position, string otherwise)
    {
        var row = position.Row;
        if (row.Height > tip.Height + 1 || (row.Height == tip.Height + 1 && row.IsClosed))
        {
            return $"its signer row is at height {row.Height}, ahead of the chain";
        }

        var unheard = position.Unheard;
        if (tip.Validators.HasQuorumAmong(tip.Validators.Keys.Except(unheard))) return otherwise;
        var names = string.Join(", ", unheard.Take(NamedValidators).Select(silent => Did.OfKey(silent)));
        var more = unheard.Count > NamedValidators ? $" and {unheard.Count - NamedValidators} more" : "";
        return $"it lacks a quorum, since it hears nothing from {names}{more}";
    }

    private void Reset()
    {
        unsigned.Reset();
        lostTurns.Reset();
        heightBegun = now;
    }
}
