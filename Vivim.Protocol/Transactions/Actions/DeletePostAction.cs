using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender marks its post as deleted.</summary>
public sealed record DeletePostAction(Hash256 Post) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Post;

    internal static Refusal? Decode(V1.DeletePost message, out TransactionAction? action) => Fields.Read(
        () => new DeletePostAction(Fields.Hash(message.Post, "a post's id")),
        out action);
}
