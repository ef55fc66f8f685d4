using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender passes a post on. The repost's id is the transaction's id.</summary>
public sealed record RepostAction(Hash256 Post) : TransactionAction
{
    /// <summary>The first rules-version with reposts, public blocks, and edits of mentions.</summary>
    public const uint RulesVersion = 5;

    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Post;

    internal static Refusal? Decode(V1.Repost message, out TransactionAction? action) =>
        Fields.Read(() => new RepostAction(Fields.Hash(message.Post, "a post's id")), out action);
}
