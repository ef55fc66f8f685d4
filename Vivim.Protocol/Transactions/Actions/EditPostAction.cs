using Vivim.Protocol.Content;
using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender replaces the files of its post.</summary>
public sealed record EditPostAction(Hash256 Post, PostFiles Files) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Post;

    internal static Refusal? Decode(V1.EditPost message, out TransactionAction? action) => Fields.Read(
        () => new EditPostAction(Fields.Hash(message.Post, "a post's id"), PostFiles.FromMessage(message.Files)),
        out action);
}
