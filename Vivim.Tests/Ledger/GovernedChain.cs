using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

/// <summary>
/// A chain with tokens, whose validators have a power of 1 and 1,000 VIV each. Blocks are a second apart.
/// </summary>
internal class GovernedChain
{
    public const ulong Viv = TokenAmount.UnitsPerViv;
    public const ulong Funds = 1_000 * Viv;

    public static readonly GovernanceParameters Terms = new()
    {
        EpochHeights = 4,
        MinVotingMs = 1_000,
        MinTimelockMs = 1_000,
        MinDeposit = Viv,
        VotingMs = 100_000,
        ExpeditedVotingMs = 10_000,
        TimelockMs = 40_000,
        GraceMs = 200_000,
    };

    /// <param name="hasTokens">If not, the validators may allocate.</param>
    public GovernedChain(
        int validators = 4,
        GovernanceParameters? terms = null,
        bool hasTokens = true,
        uint newestRules = ExecutionRules.Trial,
        string votingPower = GenesisFile.ProofOfAuthority,
        ChainParameters? parameters = null,
        uint rulesVersion = 3)
    {
        Validators = [.. Enumerable.Range(0, validators).Select(TestChain.ValidatorOf)];
        Allocation = new TokenAllocation
        {
            Treasury = Funds,
            Accounts = [.. Validators.Select(validator => new AllocatedAccount($"{validator.KeyDid}", Funds))],
            Parameters = terms ?? Terms,
        };
        Chain = new TestChain(
            parameters,
            rulesVersion: rulesVersion,
            validators: TestChain.Validators(validators),
            tokens: hasTokens ? Allocation : null,
            newestRules: newestRules,
            votingPower: votingPower);
    }

    public TestChain Chain { get; }

    public IReadOnlyList<Person> Validators { get; }

    public TokenAllocation Allocation { get; }

    public SystemState System => Chain.Ledger.Tip.System;

    public ulong Treasury => TreasuryRecord.Read(Chain.Ledger.State)!.Balance;

    public static V1.TransactionBody Transfer(Did recipient, ulong amount, ulong fee = 0) =>
        new() { Fee = fee, Transfer = new() { Recipient = $"{recipient}", Amount = amount } };

    public static V1.TransactionBody Submit(V1.SubmitProposal action, ulong deposit = Viv) =>
        new() { SubmitProposal = new V1.SubmitProposal(action) { Title = "a title", Deposit = deposit } };

    public static V1.SubmitProposal Change(string name, ulong value, ulong height = 0) =>
        new() { ParameterChange = new() { Name = name, Value = value, Height = height } };

    public static V1.SubmitProposal Budget(Did recipient, ulong amount) =>
        new() { AllocateBudget = new() { Recipient = $"{recipient}", Amount = amount } };

    public ulong GetBalance(Did did) => Chain.Ledger.State.GetBalance(did);

    public ProposalRecord GetProposal(ulong id) => ProposalRecord.Require(Chain.Ledger.State, id);

    /// <summary>Signs as a validator's did:key, or else as the person.</summary>
    /// <param name="ahead">How many of the sender's transactions come before this one in its block.</param>
    public TransactionEnvelope Sign(Person person, V1.TransactionBody body, ulong ahead = 0)
    {
        var isRegistered = Chain.Ledger.State.Get(StateKey.Identity(person.Did)) is not null;
        var sender = isRegistered ? person.Did : person.KeyDid;
        var nonce = AccountRecord.FromState(Chain.Ledger.State.Get(StateKey.Account(sender))).Nonce + ahead;
        return person.Sign(body, sender, nonce, expiry: Chain.NextHeight + 100);
    }

    /// <summary>Sends an action in a block of its own.</summary>
    /// <returns>The reason of its refusal, or else its receipt's code.</returns>
    public string Send(Person person, V1.TransactionBody body)
    {
        var envelope = Sign(person, body);
        if (!Transaction.TryDecode(envelope, out var transaction, out var refusal)) return refusal.Code;
        return new InclusionRules(Chain.Ledger.State, Chain.Ledger.Tip).TryInclude(transaction)?.Code
            ?? Chain.Commit(envelope).Receipts[0].CodeName;
    }

    public Person Register(string name)
    {
        var person = new Person(name);
        Assert.Equal(ReceiptCode.Ok, Chain.Commit(person.Register(expiry: Chain.NextHeight)).Receipts[0].Code);
        return person;
    }

    /// <summary>Registers a person, and gives it tokens from the first validator.</summary>
    public Person Fund(string name, ulong amount)
    {
        var person = Register(name);
        Expect("OK", Validators[0], Transfer(person.Did, amount));
        return person;
    }

    public void Expect(string outcome, Person sender, V1.TransactionBody body) =>
        Assert.Equal(outcome, Send(sender, body));

    /// <summary>Proposes as the first validator, and returns the id.</summary>
    public ulong Propose(V1.SubmitProposal action)
    {
        Assert.Equal("OK", Send(Validators[0], Submit(action)));
        return ProposalIndex.Read(Chain.Ledger.State).Count;
    }

    /// <summary>Casts the validators' votes in their order: y, n, a, v, or a hyphen for none.</summary>
    public void Vote(ulong id, string votes)
    {
        for (var i = 0; i < votes.Length; i++)
        {
            if (votes[i] != '-') Assert.Equal("OK", Vote(Validators[i], id, (V1.VoteChoice)("ynav".IndexOf(votes[i]) + 1)));
        }
    }

    public string Vote(Person voter, ulong id, V1.VoteChoice choice = V1.VoteChoice.Yes, Person? validator = null) =>
        Send(voter, new() { VoteOnProposal = new() { ProposalId = id, Choice = choice, Validator = $"{validator?.KeyDid}" } });

    public string Execute(ulong id) => Send(Validators[0], new() { ExecuteProposal = new() { ProposalId = id } });

    /// <summary>Waits until a proposal's next step is due, and takes it.</summary>
    public V1.ProposalStage Advance(ulong id)
    {
        var proposal = GetProposal(id);
        var firstSlot = Vivim.Ledger.Execution.Slots.Pace.RecallSlot(Chain.Ledger.State, proposal.ProposedHeight);
        while (Chain.Ledger.Tip.NextSlot < firstSlot + ProposalRecord.MinVotingSlots) Chain.Commit();
        Chain.NextTimeMs = Math.Max(Chain.NextTimeMs, proposal.DueMs);
        Assert.Equal("OK", Execute(id));
        return GetProposal(id).Stage;
    }

    /// <summary>Proposes an action, and closes its voting with all validators in favour.</summary>
    public ulong Queue(V1.SubmitProposal action)
    {
        var id = Propose(action);
        Vote(id, new string('y', Validators.Count));
        Assert.Equal(V1.ProposalStage.Queued, Advance(id));
        return id;
    }

    /// <summary>Takes an action through its voting and its timelock.</summary>
    public ProposalRecord Enact(V1.SubmitProposal action)
    {
        var id = Queue(action);
        Advance(id);
        return GetProposal(id);
    }

    public void CommitUpTo(ulong height)
    {
        while (Chain.NextHeight <= height) Chain.Commit();
    }

    /// <summary>Adds up the treasury, all deposits, and the balances of the validators, ann and bob.</summary>
    public ulong SumTokens()
    {
        var balances = Validators.Concat([new("ann"), new("bob")]).SelectMany(person => new[] { person.Did, person.KeyDid })
            .Select(GetBalance);
        var deposits = ProposalIndex.Read(Chain.Ledger.State).Open.Select(open => GetProposal(open.Id))
            .Where(proposal => proposal.Stage == V1.ProposalStage.Voting)
            .Select(proposal => proposal.Deposit);
        return balances.Concat(deposits).Aggregate(Treasury, (sum, units) => checked(sum + units));
    }
}
