using Vivim.Protocol.Content;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender replaces the files of its post.</summary>
public sealed record EditPostAction(Hash256 Post, PostFiles Files) : TransactionAction
{
    /// <summary>Replaces the post's mentions. Null if they stay.</summary>
    public IReadOnlyList<Did>? Mentions { get; init; }

    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Post;

    internal static Refusal? Decode(V1.EditPost message, out TransactionAction? action) => Fields.Read(
        () => new EditPostAction(Fields.Hash(message.Post, "a post's id"), PostFiles.FromMessage(message.Files))
        {
            Mentions = message.Mentions is { } list ? Fields.Mentions(list.Persons) : null,
        },
        out action);
}
