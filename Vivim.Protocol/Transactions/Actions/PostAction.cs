using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender publishes a post, whose id is the transaction's id.</summary>
public sealed record PostAction(PostFiles Files, IReadOnlyList<Did> Mentions, Hash256? ReplyTo, Hash256? Quote) : TransactionAction
{
    /// <summary>The most mentions of a post.</summary>
    public const int MaxMentions = 16;

    /// <summary>Who may reply in the thread that this post begins.</summary>
    public V1.ReplyLimit ReplyLimit { get; init; }

    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Post;

    internal static Refusal? Decode(V1.Post message, out TransactionAction? action) => Fields.Read(
        () => new PostAction(
            PostFiles.FromMessage(message.Files),
            Fields.Mentions(message.Mentions),
            message.ReplyTo.IsEmpty ? null : Fields.Hash(message.ReplyTo, "a post's id"),
            message.Quote.IsEmpty ? null : Fields.Hash(message.Quote, "a post's id"))
        {
            ReplyLimit = message.ReplyTo.IsEmpty || message.ReplyLimit == V1.ReplyLimit.None
                ? Fields.ReplyLimit(message.ReplyLimit)
                : throw new MalformedException("only a thread's first post can limit replies"),
        },
        out action);
}
