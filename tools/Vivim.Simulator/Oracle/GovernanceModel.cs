using System.Text.Json;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using Stage = Vivim.Protocol.V1.ProposalStage;

namespace Vivim.Simulator.Oracle;

/// <summary>
/// Executes tokens and proposals a second time, by docs/spec/governance.md, and compares receipts, balances, parameters and
/// the rules-version after every block. It knows only validators' keys as accounts, and no appointed voters.
/// </summary>
internal sealed class GovernanceModel
{
    private readonly SlotModel slots = new();
    private readonly List<ModelProposal> proposals = [];
    private readonly List<string> outcomes = [];
    private readonly Dictionary<PublicKey, uint> signals = [];
    private Dictionary<string, ulong> parameters;
    private List<Change> scheduled = [];
    private Plan? plan;
    private long nowMs;

    public GovernanceModel(GenesisFile genesis)
    {
        var tokens = Invariant.Present(genesis.Tokens, "the model is for a chain with tokens");
        Accounts = new TokenAccounts(tokens);
        Elections = new ElectionModel(genesis, Accounts, outcomes);
        RulesVersion = genesis.RulesVersion;
        parameters = Flatten(genesis.Parameters, tokens.Parameters);
    }

    private sealed record Change(string Name, ulong Value, ulong Height);

    private sealed record Plan(uint Version, ulong Slot, int Moves);

    /// <summary>The names of the parameters of governance itself.</summary>
    public static IReadOnlyCollection<string> OwnParameters { get; } = ListValues(new GovernanceParameters()).Keys;

    /// <summary>The last height that was checked.</summary>
    public ulong Height { get; private set; }

    /// <summary>The slot of the next block.</summary>
    public ulong NextSlot => slots.GetSlot(Height + 1);

    public uint RulesVersion { get; private set; }

    public TokenAccounts Accounts { get; }

    public ElectionModel Elections { get; }

    public IReadOnlyList<ModelProposal> Proposals => proposals;

    /// <summary>Every stage that a proposal has reached, and every outcome of an upgrade or of stake.</summary>
    public IReadOnlyList<string> Outcomes => outcomes;

    public ulong NextDeposit => parameters["minDeposit"] << (proposals.Count(proposal => proposal.IsOpen) / 8);

    private ModelBlock Current => new(Height, nowMs, parameters, slots);

    /// <summary>Executes the next block, and compares the results with a node's.</summary>
    /// <param name="read">Reads the node's state after the block.</param>
    public void Check(
        Block block,
        Func<ulong, IReadOnlyList<Member>> membersAt,
        IReadOnlyList<Receipt> receipts,
        Func<byte[], byte[]?> read)
    {
        Height = block.Header.Height;
        nowMs = block.Header.TimeMs;
        slots.Add(block, parameters["blockIntervalMs"]);
        Require(block.Header.RulesVersion == RulesVersion, $"has rules-version {block.Header.RulesVersion}");
        Elections.Begin(block, membersAt(Height - 1));
        Elections.Punish(block, Current);
        foreach (var (envelope, receipt) in block.Transactions.Zip(receipts))
        {
            if (!Transaction.TryDecode(envelope, out var transaction, out _)) continue;
            if (transaction.Fee > 0) Accounts.Move($"{transaction.Sender}", TokenAccounts.Treasury, transaction.Fee);
            var expected = Execute(transaction, membersAt(Height)) ?? receipt.Code;
            Require(receipt.Code == expected, $"gives {receipt.Code} and not {expected} for {transaction.Action}");
        }

        var appealed = proposals.Where(proposal => proposal.IsOpen)
            .Select(proposal => proposal.Content.Action)
            .OfType<GovernanceAction.AppealSlash>();
        Elections.Finish(block, Current, membersAt, appealed.Select(appeal => appeal.ProposalId).ToHashSet());
        foreach (var change in scheduled.Where(change => change.Height == Height + 1))
        {
            parameters = new Dictionary<string, ulong>(parameters) { [change.Name] = change.Value };
        }

        scheduled.RemoveAll(change => change.Height == Height + 1);
        if (plan is { } due && slots.HasClosed && due.Slot == Current.Slot + 1) Decide(due, membersAt(Height + 1));
        Elections.Stake.Compare(read, Height);
        Accounts.Compare(read, Height);
        CompareParameters(read);
    }

    private static Dictionary<string, ulong> ListValues<T>(T values) =>
        JsonSerializer.SerializeToElement(values, JsonSerializerOptions.Web).EnumerateObject()
            .ToDictionary(field => field.Name, field => field.Value.GetUInt64(), StringComparer.Ordinal);

    private static Dictionary<string, ulong> Flatten(ChainParameters chain, GovernanceParameters governance) =>
        new(ListValues(chain).Concat(ListValues(governance)), StringComparer.Ordinal);

    /// <returns>Null for an action that is none of governance or stake.</returns>
    private ReceiptCode? Execute(Transaction transaction, IReadOnlyList<Member> members)
    {
        var sender = transaction.Sender;
        switch (transaction.Action)
        {
            case TransferAction { Payment: var payment }:
                if (payment.Recipient.Method != DidMethod.Key) return ReceiptCode.PersonUnknown;
                Accounts.Move($"{sender}", $"{payment.Recipient}", payment.Amount);
                return ReceiptCode.Ok;
            case SubmitProposalAction content:
                return Propose(sender, content, members);
            case VoteOnProposalAction vote:
                if (Find(vote.ProposalId) is not { } proposal) return ReceiptCode.ProposalUnknown;
                if (!proposal.TakesVotes(Current.Slot, nowMs)) return ReceiptCode.VotingOver;
                if (!proposal.IsElector(sender) || (vote.Validator ?? sender.Key) != sender.Key)
                {
                    return ReceiptCode.NotAnElector;
                }

                proposal.Vote(sender.Key, vote.Choice, nowMs);
                return ReceiptCode.Ok;
            case ExecuteProposalAction execute:
                return Find(execute.ProposalId) is { } found ? Advance(found) : ReceiptCode.ProposalUnknown;
            case SignalUpgradeAction signal:
                if (signal.Version != RulesVersion + 1) return ReceiptCode.UpgradeImpossible;
                signals[sender.Key] = signal.Version;
                return ReceiptCode.Ok;
            default:
                return Elections.Stake.Execute(transaction, Current);
        }
    }

    private ReceiptCode Propose(Did sender, SubmitProposalAction content, IReadOnlyList<Member> members)
    {
        var open = proposals.FindAll(proposal => proposal.IsOpen);
        var hasReserve = content.IsExpedited && members.Any(member => member.Key == sender.Key);
        if (open.Count >= (hasReserve ? 72 : 64)) return ReceiptCode.TooManyProposals;
        if (open.Count(proposal => proposal.Proposer == sender) >= (hasReserve ? 5 : 4))
        {
            return ReceiptCode.TooManyProposals;
        }

        if (content.Deposit < NextDeposit) return ReceiptCode.DepositTooLow;
        var code = content.Action switch
        {
            GovernanceAction.Pay pay when Payment.Sum(pay.Payments) * 1_000_000
                > (UInt128)Accounts[TokenAccounts.Treasury] * parameters["treasurySpendPpm"] => ReceiptCode.TreasuryLimit,
            GovernanceAction.Cancel cancel => Find(cancel.ProposalId) is not { } target ? ReceiptCode.ProposalUnknown
                : target.IsOpen ? ReceiptCode.Ok
                : ReceiptCode.ProposalEnded,
            GovernanceAction.ChangeParameter change =>
                TrySchedule(change) is null ? ReceiptCode.ParametersConflict : ReceiptCode.Ok,
            GovernanceAction.Upgrade upgrade when upgrade.Version != RulesVersion + 1 => ReceiptCode.UpgradeImpossible,
            _ => Elections.Rehearse(content.Action, Current) ?? ReceiptCode.Ok,
        };
        if (code != ReceiptCode.Ok) return code;
        Accounts.Move($"{sender}", TokenAccounts.Deposits, content.Deposit);
        proposals.Add(new ModelProposal((ulong)proposals.Count + 1, sender, content, members, parameters, Current.Slot, nowMs));
        return ReceiptCode.Ok;
    }

    private ReceiptCode Advance(ModelProposal proposal)
    {
        if (!proposal.IsOpen) return ReceiptCode.ProposalEnded;
        if (!proposal.IsDue(Current.Slot, nowMs)) return ReceiptCode.TooEarly;
        if (proposal.Stage == Stage.Voting)
        {
            Move(proposal, proposal.Close(nowMs));
            var recipient = proposal.Stage == Stage.Vetoed ? TokenAccounts.Treasury : $"{proposal.Proposer}";
            Accounts.Move(TokenAccounts.Deposits, recipient, proposal.Content.Deposit);
        }
        else if (proposal.HasLapsed(nowMs))
        {
            Move(proposal, Stage.Lapsed);
        }
        else
        {
            Move(proposal, Run(proposal) ? Stage.Executed : Stage.Failed);
        }

        return ReceiptCode.Ok;
    }

    private bool Run(ModelProposal proposal)
    {
        switch (proposal.Content.Action)
        {
            case GovernanceAction.ChangeParameter change:
                if (TrySchedule(change) is not { } changes) return false;
                scheduled = changes;
                return true;
            case GovernanceAction.Upgrade upgrade:
                if (upgrade.Version != RulesVersion + 1) return false;
                var epoch = parameters["epochHeights"];
                var asked = Current.Slot + Math.Max(upgrade.Height, Height) - Height;
                plan = new Plan(upgrade.Version, Math.Max(asked, ((Current.Epoch + 3) * epoch) + 1), Moves: 0);
                return true;
            case GovernanceAction.Pay pay:
                if (!Accounts.TryReserve(Payment.Sum(pay.Payments), parameters["treasurySpendPpm"], nowMs)) return false;
                foreach (var (recipient, amount) in pay.Payments)
                {
                    Accounts.Move(TokenAccounts.Treasury, $"{recipient}", amount);
                }

                return true;
            case GovernanceAction.Cancel cancel:
                if (Find(cancel.ProposalId) is not { IsOpen: true } target) return false;
                var held = target.Stage == Stage.Voting ? target.Content.Deposit : 0;
                Accounts.Move(TokenAccounts.Deposits, $"{target.Proposer}", held);
                Move(target, Stage.Cancelled);
                return true;
            case GovernanceAction.SwitchVotingPower or GovernanceAction.Slash or GovernanceAction.AppealSlash:
                return Elections.Run(proposal, Current);
            default:
                return true;
        }
    }

    /// <returns>The schedule with the change, or null if the parameters would conflict at some height.</returns>
    private List<Change>? TrySchedule(GovernanceAction.ChangeParameter change)
    {
        var added = new Change(change.Name, change.Value, Math.Max(change.Height, Height + 2));
        List<Change> changes = [.. scheduled.Append(added).OrderBy(one => one.Height)];
        var values = new Dictionary<string, ulong>(parameters);
        foreach (var next in changes)
        {
            values[next.Name] = next.Value;
            if (values["blockIntervalMs"] > values["emptyBlockIntervalMs"]) return null;
            if (values["expeditedVotingMs"] > values["votingMs"] || values["vetoPpm"] > values["thresholdPpm"]) return null;
        }

        return changes;
    }

    private void Decide(Plan due, IReadOnlyList<Member> members)
    {
        var signalled = Power.Of(members.Where(member => signals.GetValueOrDefault(member.Key) == due.Version));
        var isReady = 4 * signalled >= 3 * Power.Of(members);
        if (isReady) RulesVersion = due.Version;
        plan = isReady || due.Moves == 8
            ? null
            : new Plan(due.Version, due.Slot + parameters["epochHeights"], due.Moves + 1);
        outcomes.Add(isReady ? "upgraded" : plan is null ? "upgrade-dropped" : "upgrade-postponed");
    }

    private void CompareParameters(Func<byte[], byte[]?> read)
    {
        var chain = new CanonicalReader(read(StateKey.Parameters));
        var governance = new CanonicalReader(read(GovernanceKey.Parameters));
        var actual = Flatten(ChainParameters.Decode(ref chain), GovernanceParameters.Decode(ref governance));
        foreach (var (name, value) in parameters)
        {
            Require(actual[name] == value, $"leaves {name} at {actual[name]}, not {value}");
        }
    }

    private void Move(ModelProposal proposal, Stage stage)
    {
        proposal.Stage = stage;
        outcomes.Add(KebabCase.Of($"{stage}"));
    }

    private ModelProposal? Find(ulong id) => id >= 1 && id <= (ulong)proposals.Count ? proposals[(int)id - 1] : null;

    private void Require(bool holds, string otherwise)
    {
        if (!holds) throw new ViolationException("governance", $"block {Height} {otherwise}");
    }
}
