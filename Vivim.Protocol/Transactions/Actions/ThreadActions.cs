using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender changes who may reply in the thread that its post begins.</summary>
public sealed record LimitRepliesAction(Hash256 Post, V1.ReplyLimit Limit) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Post;

    internal static Refusal? Decode(V1.LimitReplies message, out TransactionAction? action) => Fields.Read(
        () => new LimitRepliesAction(Fields.Hash(message.Post, "a post's id"), Fields.ReplyLimit(message.Limit)),
        out action);
}

/// <summary>The sender hides a reply in its thread from all readers.</summary>
public sealed record HideReplyAction(Hash256 Reply) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Post;

    internal static Refusal? Decode(V1.HideReply message, out TransactionAction? action) =>
        Fields.Read(() => new HideReplyAction(Fields.Hash(message.Reply, "a post's id")), out action);
}

/// <summary>The sender shows a reply again that it has hidden.</summary>
public sealed record UnhideReplyAction(Hash256 Reply) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Post;

    internal static Refusal? Decode(V1.UnhideReply message, out TransactionAction? action) =>
        Fields.Read(() => new UnhideReplyAction(Fields.Hash(message.Reply, "a post's id")), out action);
}
