using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender takes its reaction to a post back.</summary>
public sealed record UnreactAction(Hash256 Post) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.React;

    internal static Refusal? Decode(V1.Unreact message, out TransactionAction? action) => Fields.Read(
        () => new UnreactAction(Fields.Hash(message.Post, "a post's id")),
        out action);
}
