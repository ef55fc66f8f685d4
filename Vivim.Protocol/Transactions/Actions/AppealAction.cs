using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender asks a labeler to negate a label on the sender, or on its post.</summary>
public sealed record AppealAction(Hash256 Target, Did Labeler, string Value, string Reason) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Moderate;

    internal static Refusal? Decode(V1.Appeal message, out TransactionAction? action) => Fields.Read(
        () => new AppealAction(
            Fields.Hash(message.Target, "a target"),
            Fields.Person(message.Labeler, "the labeler"),
            Fields.Word(message.Value, "a label"),
            Fields.Line(message.Reason, Fields.MaxReasonBytes, "a reason")),
        out action);
}
