using System.Globalization;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Governance;

/// <summary>What a proposal does when it is executed.</summary>
public abstract record GovernanceAction
{
    /// <summary>The most recipients of rewards, so that a proposal fits into a transaction.</summary>
    public const int MaxRecipients = 48;

    /// <summary>The largest share of a validator's stake that a proposal can take.</summary>
    public const ulong MaxSlashPpm = 200_000;

    private const int MaxNameLength = 64;

    private GovernanceAction()
    {
    }

    /// <summary>Whether the action only contains harm. No other may use the fast lane.</summary>
    public bool MayBeExpedited => this is Cancel or StopAgents or Slash { Ppm: 0 };

    /// <summary>Sets a parameter from a height on, or as early as possible if that is 0.</summary>
    public sealed record ChangeParameter(string Name, ulong Value, ulong Height) : GovernanceAction;

    /// <summary>Plans the next rules-version for a height, or as early as possible if that is 0.</summary>
    public sealed record Upgrade(uint Version, ulong Height) : GovernanceAction;

    /// <summary>Pays a budget or rewards from the treasury.</summary>
    public sealed record Pay(IReadOnlyList<Payment> Payments) : GovernanceAction;

    /// <summary>Cancels a proposal during its voting or its timelock.</summary>
    public sealed record Cancel(ulong ProposalId) : GovernanceAction;

    /// <summary>Asks clusters to stop their agents.</summary>
    public sealed record StopAgents : GovernanceAction;

    /// <summary>Asks clusters to run a worker, or to drain it.</summary>
    /// <param name="Operator">The did:key of the operator that is meant, or null for all.</param>
    public sealed record OrderWorker(bool IsAdded, string Type, int Number, Did? Operator) : GovernanceAction
    {
        /// <summary>What replaces the operator's values, for the type's workers that run after the order.</summary>
        public IReadOnlyList<WorkerSetting> Settings { get; init; } = [];
    }

    /// <summary>Changes the source of the voting power from a height on, or at the next election if that is 0.</summary>
    public sealed record SwitchVotingPower(V1.VotingPower Policy, ulong Height) : GovernanceAction;

    /// <summary>Jails a validator, and moves a share of its stake into escrow.</summary>
    public sealed record Slash(PublicKey Validator, ulong Ppm) : GovernanceAction;

    /// <summary>Undoes the slash of an earlier proposal.</summary>
    public sealed record AppealSlash(ulong ProposalId) : GovernanceAction;

    /// <exception cref="MalformedException">The proposal has no action, or an invalid one.</exception>
    internal static GovernanceAction Read(V1.SubmitProposal proposal) => proposal switch
    {
        { ParameterChange: { } change } when ChosenName.IsValid(change.Name, MaxNameLength) =>
            new ChangeParameter(change.Name, change.Value, change.Height),
        { ParameterChange: not null } =>
            throw new MalformedException($"a parameter's name has {ChosenName.FormOf(MaxNameLength)}"),
        { Upgrade: { } upgrade } => new Upgrade(upgrade.Version, upgrade.Height),
        { AllocateBudget: { } budget } => new Pay([ReadPayment(budget)]),
        { DistributeRewards: { } rewards } =>
            new Pay(Payment.RequireList([.. rewards.Recipients.Select(ReadPayment)], MaxRecipients)),
        { AddWorker: { } order } => ReadOrder(order, isAdded: true),
        { RemoveWorker: { } order } => ReadOrder(order, isAdded: false),
        { Cancel: { } cancel } => new Cancel(cancel.ProposalId),
        { StopAgents: not null } => new StopAgents(),
        { SwitchVotingPower: { Policy: not V1.VotingPower.Unspecified } change } when Enum.IsDefined(change.Policy) =>
            new SwitchVotingPower(change.Policy, change.Height),
        { SwitchVotingPower: not null } => throw new MalformedException("the policy is missing or unknown"),
        { Slash: { } slash } => ReadSlash(slash),
        { AppealSlash: { } appeal } => new AppealSlash(appeal.ProposalId),
        _ => throw new MalformedException("the proposal names no action: set one"),
    };

    private static Payment ReadPayment(V1.PaymentEntry entry) => Payment.Read(entry.Recipient, entry.Amount);

    private static Slash ReadSlash(V1.SlashValidator slash)
    {
        if (!Did.TryParseKey(slash.Validator, out var key)) throw new MalformedException("the validator is not a did:key");
        return slash.Ppm <= MaxSlashPpm
            ? new Slash(key, slash.Ppm)
            : throw new MalformedException($"a proposal slashes at most 20 %, which is {MaxSlashPpm} ppm");
    }

    private static OrderWorker ReadOrder(V1.WorkerOrder order, bool isAdded)
    {
        var id = order.WorkerId;
        var dash = id.LastIndexOf('-');
        if (dash <= 0
            || !ChosenName.IsValid(id, MaxNameLength)
            || !ushort.TryParse(id.AsSpan(dash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            throw new MalformedException("a worker's id is its type and a number, such as assistant-2");
        }

        var action = new OrderWorker(isAdded, id[..dash], number, Operator: null)
        {
            Settings = WorkerSetting.ReadAll(order.Settings),
        };
        if (order.Operator.Length == 0) return action;
        return Did.TryParseKey(order.Operator, out var key)
            ? action with { Operator = Did.OfKey(key) }
            : throw new MalformedException("the operator is not a did:key");
    }
}
