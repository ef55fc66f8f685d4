using Vivim.Protocol.Content;
using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender puts a label on a post or a person.</summary>
/// <param name="Target">A post's id, or the identifier of a did:vivim.</param>
public sealed record LabelAction(Hash256 Target, string Value, string Reason, Cid? Evidence, uint PolicyVersion) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Moderate;

    internal static Refusal? Decode(V1.Label message, out TransactionAction? action) => Fields.Read(
        () => new LabelAction(
            Fields.Hash(message.Target, "a target"),
            Fields.Word(message.Value, "a label"),
            Fields.Line(message.Reason, Fields.MaxReasonBytes, "a reason"),
            message.Evidence.Length == 0 ? null : Cid.Parse(message.Evidence),
            message.PolicyVersion),
        out action);
}
