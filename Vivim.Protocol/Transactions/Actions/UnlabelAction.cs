using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender negates its label.</summary>
public sealed record UnlabelAction(Hash256 Target, string Value) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Moderate;

    internal static Refusal? Decode(V1.Unlabel message, out TransactionAction? action) => Fields.Read(
        () => new UnlabelAction(Fields.Hash(message.Target, "a target"), Fields.Word(message.Value, "a label")),
        out action);
}
