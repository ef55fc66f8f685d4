using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender asks labelers to look at a post or a person.</summary>
/// <param name="Target">A post's id, or the identifier of a did:vivim.</param>
public sealed record ReportAction(Hash256 Target, V1.ReportReason Reason) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Moderate;

    internal static Refusal? Decode(V1.Report message, out TransactionAction? action) => Fields.Read(
        () => new ReportAction(Fields.Hash(message.Target, "a target"), Fields.Choice(message.Reason, "the reason")),
        out action);
}
