using Google.Protobuf;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Simulator.Oracle;
using Vivim.Simulator.Time;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Simulator.Transactions;

/// <summary>
/// Draws what a validator does next with stake, between its votes. While there are liars, it draws nothing that would
/// give them a third of the power: correct validators then keep their first stake, and get no slash.
/// </summary>
/// <param name="model">The chain as it has been committed so far.</param>
internal sealed class StakeTraffic(
    GovernanceModel model, IReadOnlyList<PublicKey> validators, IReadOnlyList<PublicKey> liars, SeededRandom random)
{
    private const int Viv = (int)TokenAmount.UnitsPerViv;
    private const ulong MinSelfStake = 1_000 * TokenAmount.UnitsPerViv;

    /// <summary>Above every minFee that a proposal draws.</summary>
    private const ulong Fee = 200;

    private readonly GovernanceTraffic governance = new(model, validators, random);

    /// <summary>Keys that no node runs. Validators register them as candidates, often with most of all stake.</summary>
    public IReadOnlyList<SigningKey> AbsentKeys { get; init; } = [];

    private StakeModel Stake => model.Elections.Stake;

    /// <summary>Draws a genesis' policy and its terms of stake. Evidence and unbonding last for a few epochs.</summary>
    public static GenesisFile Prepare(GenesisFile genesis, TokenAllocation tokens, int liars, SeededRandom random)
    {
        var power = random.Below(10) switch
        {
            < 7 => GenesisFile.ProofOfStake,
            7 when AllowsReputation(genesis.Validators.Count, liars) => GenesisFile.Reputation,
            _ => GenesisFile.ProofOfAuthority,
        };
        var stakes = power == GenesisFile.ProofOfStake ? genesis.ValidatorSet.TotalPower * MinSelfStake : 0;
        return genesis with
        {
            VotingPower = power,
            Parameters = genesis.Parameters with { MaxEvidenceAge = 12 },
            Tokens = tokens with
            {
                Treasury = tokens.Treasury + (stakes * random.Pick<ulong>([1, 1, 5])),
                Parameters = tokens.Parameters with
                {
                    EpochHeights = (ulong)random.Between(2, 5),
                    MinSelfStake = MinSelfStake,
                    MaxValidators = liars == 0 && random.Chance(300) ? 4UL : 100,
                    EquivocationSlashPpm = random.Pick<ulong>([50_000, 333_333, 1_000_000]),
                    MinParticipationPpm = liars == 0 ? 900_000UL : 0,
                    UnbondingMs = random.Pick<ulong>([100, 5_000]),
                    IssuancePpb = random.Pick<ulong>([0, 77]),
                },
            },
        };
    }

    /// <summary>Returns a body with only its action and its fee set.</summary>
    public V1.TransactionBody Draw(PublicKey sender, long nowMs)
    {
        if (Stake.FindPool(sender) is null && !Stake.IsJailed(sender)) return Register(sender);
        if (Stake.IsJailed(sender) && random.Chance(200)) return new() { Unjail = new() { Validator = NameOf(sender) } };
        if (AbsentKeys.Count > 0 && random.Chance(80)) return DrawAbsent(sender);
        if (random.Chance(400)) return DrawStake(sender);

        // Only a member may signal, and the sender may be none by the time that a block takes this.
        var body = governance.Draw(sender, nowMs);
        if (body.SignalUpgrade is not null) return DrawStake(sender);
        if (body.SubmitProposal is { } other && random.Chance(850))
        {
            body.SubmitProposal = DrawProposal();
            body.SubmitProposal.Title = other.Title;
            body.SubmitProposal.Deposit = other.Deposit;
        }

        return body;
    }

    /// <summary>The cap keeps one validator of four or more below a third, but not two.</summary>
    private static bool AllowsReputation(int validators, int liars) => liars == 0 || (liars == 1 && validators >= 4);

    private static string NameOf(PublicKey key) => $"{Did.OfKey(key)}";

    private V1.TransactionBody Register(PublicKey sender) => new()
    {
        Fee = Fee,
        RegisterCandidate = new()
        {
            Validator = NameOf(sender),
            Amount = MinSelfStake + (ulong)random.Between(-100 * Viv, 2_000 * Viv),
            CommissionPpm = (ulong)random.Between(0, 200_000),
        },
    };

    private V1.TransactionBody DrawAbsent(PublicKey sender)
    {
        var key = random.Pick(AbsentKeys);
        var name = NameOf(key.PublicKey);
        var amount = MinSelfStake * random.Pick<ulong>([1, 3, 30]);
        if (Stake.FindPool(key.PublicKey) is { } pool)
        {
            return pool[sender] > 0 && random.Chance(300)
                ? new() { Undelegate = new() { Validator = name } }
                : new() { Fee = Fee, Delegate = new() { Validator = name, Amount = amount } };
        }

        var consent = ByteString.CopyFrom(KeyEndorsement.Operator.Sign(key, Did.OfKey(sender), Traffic.ChainId).Bytes);
        return new() { Fee = Fee, RegisterCandidate = new() { Validator = name, Amount = amount, Consent = consent } };
    }

    private V1.TransactionBody DrawStake(PublicKey sender)
    {
        var target = random.Pick(validators);
        var kind = random.Below(10);
        if (kind < 4)
        {
            var most = liars.Contains(target) ? Viv : random.Pick([3, 2_000 * Viv]);
            var units = (ulong)random.Between(1, most);
            return new() { Fee = Fee, Delegate = new() { Validator = NameOf(target), Amount = units } };
        }

        var held = validators.Where(key => Stake.FindPool(key)?[sender] > 0 && (key != sender || liars.Count == 0))
            .ToList();
        if (kind >= 8 || held.Count == 0) return new() { Withdraw = new() };

        // A sender keeps some own shares, because a key without stake may send nothing once it has left the set.
        target = random.Pick(held);
        var worth = Stake.FindPool(target) is { } pool ? pool.ToTokens(pool[sender]) : 0;
        var amount = target == sender || random.Chance(600) ? 1 + (worth / 100 * (ulong)random.Between(0, 95)) : 0;
        return new() { Undelegate = new() { Validator = NameOf(target), Amount = amount } };
    }

    private V1.SubmitProposal DrawProposal()
    {
        if (Stake.Escrows.Count > 0 && random.Chance(500))
        {
            return new() { AppealSlash = new() { ProposalId = random.Pick(Stake.Escrows).ProposalId } };
        }

        if (random.Chance(450))
        {
            var ppm = random.Pick<ulong>([0, 1, 123_456, 200_000]);
            var target = random.Pick(liars.Count > 0 ? liars : validators);
            return new() { Expedited = ppm == 0, Slash = new() { Validator = NameOf(target), Ppm = ppm } };
        }

        // Reputation gives an absent key the power of a liar, and the two together may have a third.
        var faulty = liars.Count == 0 ? 0 : liars.Count + AbsentKeys.Count;
        V1.VotingPower[] policies = AllowsReputation(validators.Count, faulty)
            ? [V1.VotingPower.Authority, V1.VotingPower.Stake, V1.VotingPower.Reputation]
            : [V1.VotingPower.Authority, V1.VotingPower.Stake];
        var height = random.Chance(300) ? model.Height + (ulong)random.Between(1, 30) : 0;
        return new() { SwitchVotingPower = new() { Policy = random.Pick(policies), Height = height } };
    }
}
