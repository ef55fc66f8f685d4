using System.Globalization;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Governance;

/// <summary>What a proposal does when it is executed.</summary>
public abstract record GovernanceAction
{
    /// <summary>The most recipients of rewards, so that a proposal fits into a transaction.</summary>
    public const int MaxRecipients = 48;

    private const int MaxNameLength = 64;

    private GovernanceAction()
    {
    }

    /// <summary>Whether the action only contains harm. No other may use the fast lane.</summary>
    public bool MayBeExpedited => this is Cancel or StopAgents;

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
    public sealed record OrderWorker(bool IsAdded, string Type, int Number, Did? Operator) : GovernanceAction;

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
        _ => throw new MalformedException("the proposal names no action: set one"),
    };

    private static Payment ReadPayment(V1.PaymentEntry entry) => Payment.Read(entry.Recipient, entry.Amount);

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

        if (order.Operator.Length == 0) return new OrderWorker(isAdded, id[..dash], number, Operator: null);
        return Did.TryParseKey(order.Operator, out var key)
            ? new OrderWorker(isAdded, id[..dash], number, Did.OfKey(key))
            : throw new MalformedException("the operator is not a did:key");
    }
}
