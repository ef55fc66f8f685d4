using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender reacts to a post.</summary>
public sealed record ReactAction(Hash256 Post, string Emoji) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.React;

    internal static Refusal? Decode(V1.React message, out TransactionAction? action) => Fields.Read(
        () => new ReactAction(Fields.Hash(message.Post, "a post's id"), Fields.Line(message.Emoji, Fields.MaxWordBytes, "a reaction")),
        out action);
}
