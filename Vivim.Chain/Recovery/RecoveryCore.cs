using System.Globalization;
using Vivim.Chain.Consensus;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Recovery;

/// <summary>
/// Makes new signer rows for one operator's keys, from the chain and the other validators' reports. A deterministic
/// core, which the command and the simulator both run. docs/spec/signer-recovery.md argues why its rules are safe.
/// </summary>
public sealed class RecoveryCore
{
    /// <summary>The ticks within which validators must answer. A peer that only dials needs time to come back.</summary>
    private const int AnswerTicks = 120;

    /// <summary>The ticks within which a running key is heard, and the last words of a stopped one arrive.</summary>
    private const int DeliveryTicks = 4;

    private readonly IReadOnlyList<IConsensusKey> keys;
    private readonly HashSet<PublicKey> own;
    private readonly RecoveryOptions options;
    private readonly ISignatureScheme scheme;
    private readonly long startMs;
    private readonly List<SignerQuery> queries = [];
    private readonly Dictionary<PublicKey, ulong> firstSignedHeights = [];

    /// <summary>The last query that each validator has answered for the open height.</summary>
    private readonly Dictionary<PublicKey, SignerQuery> answered = [];

    private ChainTip tip;
    private OpenHeight open;
    private string? useElsewhere;

    /// <param name="startMs">The clock at the start, in milliseconds since 1970 (UTC).</param>
    public RecoveryCore(
        IReadOnlyList<IConsensusKey> keys, RecoveryOptions options, ChainTip tip, long startMs, ISignatureScheme scheme)
    {
        this.keys = keys;
        this.options = options;
        this.tip = tip;
        this.startMs = startMs;
        this.scheme = scheme;
        own = [.. keys.Select(key => key.PublicKey)];
        open = new OpenHeight(tip, own, scheme);
    }

    private IEnumerable<PublicKey> Witnesses => tip.Validators.Keys.Except(own).Except(options.Excluded);

    /// <summary>Takes a report. The caller has checked that its sender speaks for its validator.</summary>
    public void Receive(SignerReport report)
    {
        var askedAt = queries.FindIndex(query => query.Id == report.Id);
        if (askedAt < 0 || !Witnesses.Contains(report.Validator)) return;
        if (report.SilentTicks < ValidatorCore.QuietTicks)
        {
            answered.Remove(report.Validator);
            firstSignedHeights.Remove(report.Validator);
            if (report.SilentTicks + DeliveryTicks < askedAt)
            {
                useElsewhere = $"the validator {Did.OfKey(report.Validator)} still hears from it";
            }

            return;
        }

        firstSignedHeights.TryAdd(report.Validator, report.SignedHeight);
        if (report.Height != open.Height)
        {
            answered.Remove(report.Validator);
            return;
        }

        open.Add(report);
        answered[report.Validator] = queries[askedAt];
    }

    /// <summary>Decides the next step. Call it every <see cref="ValidatorCore.TickInterval"/>.</summary>
    /// <param name="isBehind">Whether a peer claims a block that this node lacks.</param>
    public RecoveryStep Tick(ChainTip reached, bool isBehind)
    {
        if (reached.Height > tip.Height) Advance(reached);
        if (useElsewhere is not null) return RefuseAsInUse(useElsewhere);

        // The other validators get time to object, although a quorum may answer at once.
        if (Witnesses.Any() && queries.Count < 2 * DeliveryTicks) return Ask("asking the other validators");
        if (IsTipNewerThanLoss())
        {
            var rows = own.ToDictionary(key => key, _ => SignerRow.ClosedAt(tip.Height));
            return new RecoveryStep.Write(rows, null, open.Height, null);
        }

        return tip.Validators.HasQuorumAmong(Witnesses) ? WaitForBlock() : JoinOpenHeight(isBehind);
    }

    /// <summary>Returns the refusal for a key that runs in a second place.</summary>
    internal static RecoveryStep.Refuse RefuseAsInUse(string sign) =>
        new($"the validator's key is in use elsewhere: {sign}. Stop the other node for good, and run this again");

    private static string Name(IEnumerable<PublicKey> validators) =>
        string.Join(", ", validators.Select(key => Did.OfKey(key)));

    private void Advance(ChainTip reached)
    {
        tip = reached;
        open = new OpenHeight(tip, own, scheme);
        answered.Clear();
        var signers = tip.Certificate?.Signatures.Select(one => tip.LastValidators[one.ValidatorIndex].Key) ?? [];
        if (tip.TimeMs > startMs && own.Overlaps(signers)) useElsewhere = $"it has just signed block {tip.Height}";
    }

    /// <summary>A quorum had not signed the tip when it first answered. So the lost node never saw the next height.</summary>
    private bool IsTipNewerThanLoss() => tip.LastValidators.HasQuorumAmong(
        firstSignedHeights.Where(first => first.Value < tip.Height).Select(first => first.Key));

    private RecoveryStep WaitForBlock()
    {
        if (!tip.Validators.HasQuorumAmong(firstSignedHeights.Keys)) return WaitFor(Witnesses.Except(firstSignedHeights.Keys));

        var blockTicks = tip.System.Parameters.EmptyBlockIntervalMs / ValidatorCore.TickInterval.TotalMilliseconds;
        return queries.Count < AnswerTicks + (2 * blockTicks)
            ? Ask("waiting for the other validators' next block")
            : new RecoveryStep.Refuse(
                $"the other validators have the power for block {open.Height}, but do not make it: "
                + "see that they reach each other, and run this again");
    }

    private RecoveryStep JoinOpenHeight(bool isBehind)
    {
        var silent = Witnesses.Except(answered.Keys).ToList();
        if (silent.Count > 0) return WaitFor(silent);

        // Anybody can claim a block, so a claim that stays unproven becomes one of the risks.
        if (isBehind && queries.Count < AnswerTicks) return Ask("catching up");

        var wanted = open.Wanted;
        if (!wanted.IsZero)
        {
            var pending = Witnesses.Where(witness => answered[witness].Wanted != wanted).ToList();
            if (pending.Count > 0) return WaitFor(pending);
            open.AbandonWanted();
            return Ask("asking the other validators");
        }

        var risks = string.Join('\n', ListRisks(isBehind));
        if (!options.AcceptsRisk) return new RecoveryStep.Warn(risks);
        var rows = keys.ToDictionary(key => key.PublicKey, open.BuildRow);
        return new RecoveryStep.Write(rows, open.LockedBlock, open.Height, risks);
    }

    private IEnumerable<string> ListRisks(bool isBehind)
    {
        yield return $"The chain needs this operator's vote at height {open.Height}, where it may have signed before.";
        if (tip.Validators.HasQuorumAmong(own.Concat(options.Excluded)))
        {
            var time = DateTimeOffset.FromUnixTimeMilliseconds(tip.TimeMs).ToString("u", CultureInfo.InvariantCulture);
            yield return $"- The last block here is {tip.Height}, of {time}. Any later block is lost, with its transactions.";
            yield return "- Tell people to repeat their posts and payments since then, and to restart their programs.";
            yield return "- A node that has a later block is left on a fork. Let this node reach it first, if there is one.";
        }

        if (isBehind) yield return "- A peer claims a later block, but has not sent it.";
        if (Witnesses.Any())
        {
            yield return "- The other validators have sent the votes that they hold. "
                + "If one of them hides a vote, the key may be jailed and slashed, or the chain may fork.";
        }

        if (options.Excluded.Count > 0)
        {
            yield return $"- If {Name(options.Excluded)} comes back with its old data, "
                + "the key may be jailed and slashed, or the chain may fork.";
        }

        yield return "- If the old node still runs out of reach, or ever starts again, the chain may fork.";
    }

    private RecoveryStep WaitFor(IEnumerable<PublicKey> silent) => queries.Count < AnswerTicks
        ? Ask($"waiting for an answer from {Name(silent)}")
        : new RecoveryStep.Refuse(
            $"the recovery needs answers for height {open.Height}. Each other validator's node must run this release or "
            + "a later one, reach this node, and have caught up. Leave out one that is lost too with --without-validator. "
            + $"No answer from: {Name(silent)}");

    private RecoveryStep.Ask Ask(string reason)
    {
        // Ids grow slower than the clock, so a late answer to an earlier run matches none.
        queries.Add(new SignerQuery((ulong)(startMs + queries.Count), [.. own], open.Wanted));
        return new RecoveryStep.Ask(queries[^1], reason);
    }
}
