using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender reacts to a post.</summary>
public sealed record ReactAction(Hash256 Post, string Emoji) : TransactionAction
{
    /// <summary>The longest reaction under rules-version 3, in bytes of UTF-8. The longest emoji has 35.</summary>
    public const int MaxBytes = 64;

    /// <summary>The longest reaction under rules-version 2.</summary>
    public const int MaxBytesOfVersion2 = 32;

    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.React;

    internal static Refusal? Decode(V1.React message, out TransactionAction? action) => Fields.Read(
        () => new ReactAction(Fields.Hash(message.Post, "a post's id"), Fields.Line(message.Emoji, MaxBytes, "a reaction")),
        out action);
}
