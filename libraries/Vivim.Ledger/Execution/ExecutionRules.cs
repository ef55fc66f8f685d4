using Vivim.Ledger.Execution.Actions;
using Vivim.Ledger.Execution.Claims;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution;

/// <summary>The chain asks for rules that this program does not have. Upgrade the program.</summary>
public sealed class RulesVersionUnknownException(uint version, ulong height, uint newest)
    : Exception($"height {height} needs rules-version {version}, this program knows {newest}: upgrade it")
{
    public uint Version { get; } = version;
}

/// <summary>One row of the table of rules (docs/spec/rules.md). Deterministic: integers only, no clock, no unordered iteration.</summary>
public sealed record ExecutionRules
{
    /// <summary>The newest version that this program has. New chains start with it.</summary>
    public const uint Newest = 5;

    /// <summary>
    /// A copy of the newest version under the next number, for tests of an upgrade. Only a node with the setting
    /// testing.trial-rules has it.
    /// </summary>
    public const uint Trial = Newest + 1;

    /// <summary>From this version on, a chain that is not mined makes its blocks as transactions come.</summary>
    internal const uint OnDemand = 5;

    private static readonly ExecutionRules Version1 = new()
    {
        Version = 1,
        Actions =
        [
            new FollowRule(), new UnfollowRule(), new RegisterIdentityRule(), new ProposeValidatorChangeRule(),
            new ApproveValidatorChangeRule(), new ActivateRulesRule(),
        ],
        LastReceiptCode = ReceiptCode.ActivationImpossible,
        MaxValidatorSets = 64,
        MaxSetsByAuthorities = int.MaxValue,
    };

    private static readonly ExecutionRules Version2 = Version1 with
    {
        Version = 2,
        Actions =
        [
            .. Version1.Actions, new PaidRegistrationRule(), new InviteRule(), new KeyOperationRule(), new AddDeviceRule(),
            new RemoveDeviceRule(), new SetEndpointsRule(), new PostRule(), new EditPostRule(), new DeletePostRule(), new ReactRule(),
            new UnreactRule(), new ChangeFriendshipRule(), new SetProfileRule(), new AnchorRule(), new LabelRule(), new UnlabelRule(),
            new ReportRule(), new AppealRule(),
        ],
        LastReceiptCode = ReceiptCode.AlreadyAppealed,
        HasEventDetails = true,
        HasRegistrationPrice = true,
        PursuesFormerValidators = true,
        MaxValidatorSets = ValidatorSchedule.MaxEntries,
        MaxSetsByAuthorities = ValidatorSchedule.MaxEntries - ValidatorSet.MaxValidators,
    };

    private static readonly ExecutionRules Version3 = Version2 with
    {
        Version = 3,
        Actions =
        [
            .. Version2.Actions, new ApproveAllocationRule(), new TransferRule(), new AppointVoterRule(),
            new SubmitProposalRule(), new VoteOnProposalRule(), new ExecuteProposalRule(), new SignalUpgradeRule(),
            new RegisterCandidateRule(), new SetCommissionRule(), new DelegateRule(), new UndelegateRule(), new WithdrawRule(),
            new UnjailRule(), new ClaimDomainRule(), new AttestDomainsRule(), new LinkKeyRule(), new UnlinkKeyRule(),
        ],
        LastReceiptCode = ReceiptCode.LinkUnknown,
        HasLongReactions = true,
        AllowsTokens = true,
    };

    private static readonly ExecutionRules Version4 = Version3 with
    {
        Version = 4,
        Actions =
        [
            .. Version3.Actions, new LimitRepliesRule(), new HideReplyRule(), new UnhideReplyRule(), new DeleteAccountRule(),
        ],
        LastReceiptCode = ReceiptCode.PersonDeleted,
        HasReplyLimits = true,
        HasWorkerSettings = true,
        CapsAbsentKeys = true,
        BondsShareOfSupply = true,
    };

    // Versions 1 to 4 are released, and therefore frozen. New rules go here.
    private static readonly ExecutionRules Version5 = Version4 with
    {
        Version = 5,
        Actions = [.. Version4.Actions, new BefriendRule(), new RepostRule(), new BlockPersonRule(), new UnblockPersonRule()],
        LastReceiptCode = ReceiptCode.NotBlocked,
        HasReposts = true,
        EditsMentions = true,
        HasPrivateRequests = true,
        HasPrivateDeviceNames = true,
        HasDeviceEnds = true,
    };

    private static readonly ExecutionRules[] Table =
        [Version1, Version2, Version3, Version4, Version5, Version5 with { Version = Trial }];

    private ExecutionRules()
    {
    }

    /// <summary>As headers name it.</summary>
    public uint Version { get; private init; }

    /// <summary>Whether validators keep evidence against a validator that has left the set, and whether it jails that one.</summary>
    public bool PursuesFormerValidators { get; private init; }

    internal bool HasEventDetails { get; private init; }

    /// <summary>Whether a reaction may be as long as the longest emoji.</summary>
    internal bool HasLongReactions { get; private init; }

    /// <summary>Whether a chain can have tokens, fees and proposals.</summary>
    internal bool AllowsTokens { get; private init; }

    /// <summary>Whether a proposal that adds or removes a worker may carry settings.</summary>
    internal bool HasWorkerSettings { get; private init; }

    /// <summary>Whether a post may limit who replies.</summary>
    internal bool HasReplyLimits { get; private init; }

    /// <summary>Whether elections keep blocking power from keys that are not signing.</summary>
    internal bool CapsAbsentKeys { get; private init; }

    /// <summary>Whether a genesis under stake bonds more than the minimum, as far as its treasury allows.</summary>
    internal bool BondsShareOfSupply { get; private init; }

    /// <summary>Whether friend requests and declines are refused, since they travel outside the chain.</summary>
    internal bool HasPrivateRequests { get; private init; }

    /// <summary>Whether a post without a document is a repost, and stands for its original.</summary>
    internal bool HasReposts { get; private init; }

    /// <summary>Whether an edit may replace a post's mentions.</summary>
    internal bool EditsMentions { get; private init; }

    /// <summary>Whether a new device must have its neutral name.</summary>
    internal bool HasPrivateDeviceNames { get; private init; }

    /// <summary>Whether a device may end at a time.</summary>
    internal bool HasDeviceEnds { get; private init; }

    /// <summary>The sets of validators that the state keeps.</summary>
    internal int MaxValidatorSets { get; private init; }

    /// <summary>
    /// The authorities cannot change the validators while evidence can need this many sets.
    /// More changes could push the set of an offence out of the state.
    /// </summary>
    internal int MaxSetsByAuthorities { get; private init; }

    /// <summary>The highest code of a receipt. An older program could not read a later one.</summary>
    public ReceiptCode LastReceiptCode { get; private init; }

    private bool HasRegistrationPrice { get; init; }

    private ActionRule[] Actions { get; init; } = [];

    /// <summary>The rules in force at a height.</summary>
    /// <param name="newest">Lower than <see cref="Newest"/> to act as an older program, or <see cref="Trial"/>.</param>
    /// <exception cref="RulesVersionUnknownException">This program does not have them.</exception>
    public static ExecutionRules For(uint version, ulong height, uint newest = Newest) =>
        version >= 1 && version <= newest ? Table[version - 1] : throw new RulesVersionUnknownException(version, height, newest);

    /// <summary>The height from which the next version is in force; null where the authorities have decided on none.</summary>
    public static ulong? NextActivation(IStateReader state) =>
        state.Get(StateKey.Activation) is { } at ? new CanonicalReader(at).U64() : null;

    /// <summary>Executes one included transaction: charges nonce, quota and fee, then acts or fails with a receipt code.</summary>
    public ReceiptCode Execute(Transaction transaction, BlockEffects block)
    {
        var rule = Invariant.Present(RuleOf(transaction.Action), "a block includes only the actions of its rules");
        var window = block.Window;
        block.ChangeAccount(transaction.Sender, account => account with
        {
            Nonce = account.Nonce + 1,
            QuotaWindow = window,
            QuotaUsed = account.QuotaWindow == window ? account.QuotaUsed + 1 : 1,
        });
        rule.Charge(transaction, block);
        if (HasLostItsKey(transaction, block)) return ReceiptCode.KeysChanged;
        if (transaction.Fee > 0)
        {
            block.State.Debit(transaction.Sender, transaction.Fee);
            MinerReward.PayFee(block, transaction.Fee);
        }

        var code = block.Attempt(() => rule.Execute(transaction, block));
        return code <= LastReceiptCode ? code : throw new BrokenInvariantException("a receipt has a code of its rules-version");
    }

    /// <summary>Says what the validators of a chain without tokens must do to get them.</summary>
    public string ExplainMissingTokens() => AllowsTokens
        ? "this chain has no tokens yet; to create them, each validator runs the same: vivim gov allocate --account DID=VIV"
        : $"tokens and proposals need rules-version 3; {ActivationHint}";

    /// <summary>Says how a chain gets the version after this one.</summary>
    internal string ActivationHint =>
        $"to activate the next version, each validator runs: vivim validators activate-rules {Version + 1} --height N";

    /// <summary>The parameters as the state holds them under these rules.</summary>
    internal byte[] Encode(ChainParameters parameters)
    {
        if (parameters.RegistrationWorkBits > 0 && !HasRegistrationPrice)
            throw new BrokenInvariantException("the state holds only the parameters of its rules-version");
        var writer = new CanonicalWriter();
        parameters.Encode(writer);
        return writer.ToArray();
    }

    /// <summary>Null for an action that these rules lack.</summary>
    internal ActionRule? RuleOf(TransactionAction action) => Array.Find(Actions, rule => rule.Action == action.GetType());

    /// <summary>Inclusion judges by the parent's state. Without this check, a thief could add a device right behind the undo.</summary>
    private static bool HasLostItsKey(Transaction transaction, BlockEffects block) =>
        block.HasRevoked(transaction.Sender) && SenderState.OfPerson(block.State, transaction.Sender).CheckSigner(transaction) is not null;
}
