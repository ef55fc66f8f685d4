using Google.Protobuf;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.State;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

/// <summary>
/// A chain whose epochs have 4 heights, and whose evidence lasts for 10. Under stake, validators begin with 100 VIV.
/// </summary>
internal sealed class StakedChain(
    int validators = 4,
    GovernanceParameters? terms = null,
    string votingPower = GenesisFile.ProofOfStake,
    uint evidenceAge = 10,
    uint rulesVersion = 3)
    : GovernedChain(
        validators,
        terms ?? StakeTerms,
        votingPower: votingPower,
        parameters: new() { MaxEvidenceAge = evidenceAge },
        rulesVersion: rulesVersion)
{
    public const ulong SelfStake = 100 * Viv;

    public static readonly GovernanceParameters StakeTerms = Terms with { MinSelfStake = SelfStake, UnbondingMs = 1_000 };

    public IStateReader State => Chain.Ledger.State;

    /// <summary>The powers of the test's validators two heights on, in the order of their numbers.</summary>
    public ulong[] Powers => [.. Validators.Select(GetPower)];

    public static V1.TransactionBody Delegate(Person validator, ulong amount) =>
        new() { Delegate = new() { Validator = $"{validator.KeyDid}", Amount = amount } };

    public static V1.TransactionBody Undelegate(Person validator, ulong amount = 0) =>
        new() { Undelegate = new() { Validator = $"{validator.KeyDid}", Amount = amount } };

    public static V1.TransactionBody Withdraw() => new() { Withdraw = new() };

    public static V1.TransactionBody Unjail(Person validator) =>
        new() { Unjail = new() { Validator = $"{validator.KeyDid}" } };

    public static V1.TransactionBody Offer(Person validator, ulong amount = SelfStake, ulong commissionPpm = 0) => new()
    {
        RegisterCandidate = new() { Validator = $"{validator.KeyDid}", Amount = amount, CommissionPpm = commissionPpm },
    };

    /// <summary>Offers a node's key with its consent to a person as its operator.</summary>
    public static V1.TransactionBody OfferFor(Person person, Person node, ulong amount, ulong commissionPpm = 0)
    {
        var body = Offer(node, amount, commissionPpm);
        var consent = KeyEndorsement.Operator.Sign(node.Key, person.Did, TestChain.ChainId);
        body.RegisterCandidate.Consent = ByteString.CopyFrom(consent.Bytes);
        return body;
    }

    public static V1.SubmitProposal Switch(V1.VotingPower policy, ulong height = 0) =>
        new() { SwitchVotingPower = new() { Policy = policy, Height = height } };

    public static V1.SubmitProposal Slash(Person validator, ulong ppm) =>
        new() { Slash = new() { Validator = $"{validator.KeyDid}", Ppm = ppm } };

    public static V1.SubmitProposal Appeal(ulong id) => new() { AppealSlash = new() { ProposalId = id } };

    public ulong GetPower(Person validator) =>
        Chain.Ledger.Tip.NextValidators.SumPower(key => key == validator.Key.PublicKey);

    public SharePool GetPool(Person validator) => Candidate.Read(State, validator.Key.PublicKey)?.Pool ?? default;

    /// <summary>Registers a key without a node as a candidate, with a validator as its operator.</summary>
    public Person OfferAbsent(int number, ulong amount, int operatorNumber = 0)
    {
        var node = TestChain.ValidatorOf(number);
        var sender = Validators[operatorNumber];
        var body = Offer(node, amount);
        var consent = KeyEndorsement.Operator.Sign(node.Key, sender.KeyDid, TestChain.ChainId);
        body.RegisterCandidate.Consent = ByteString.CopyFrom(consent.Bytes);
        Chain.Absent.Add(node.Key.PublicKey);
        Expect("OK", sender, body);
        return node;
    }

    public ExecutionResult Punish(Person offender, ulong height, uint round = 0)
    {
        var block = Chain.Assemble([], offender.Equivocate(height, round));
        Assert.Single(block.Evidence);
        return Chain.Commit(block);
    }

    /// <summary>Commits empty blocks up to the next election, and returns its events.</summary>
    public IReadOnlyList<LedgerEvent> EndEpoch()
    {
        var parameters = System.Governance!;
        CommitUpTo(parameters.GetLastSlot(parameters.GetEpoch(Chain.NextHeight)) - 1);
        return Chain.Commit().Events;
    }

    /// <summary>Commits blocks with one transaction each, whose certificates lack a validator.</summary>
    public void CommitBusy(int blocks, Person? absent = null)
    {
        for (var i = 0; i < blocks; i++)
        {
            var index = absent is null ? -1 : Chain.Ledger.Tip.Validators.IndexOf(absent.Key.PublicKey);
            var block = Chain.Make(Sign(Validators[0], Transfer(Did.OfKey(TestChain.Validator.PublicKey), 1)));
            var all = Chain.CertificateOf(block, index);
            Chain.Ledger.Commit(block, all, static _ => false);
        }
    }
}
