using Vivim.Protocol.Content;
using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender replaces its profile.</summary>
public sealed record SetProfileAction(PostFiles Files) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Post;

    internal static Refusal? Decode(V1.SetProfile message, out TransactionAction? action) => Fields.Read(
        () => new SetProfileAction(PostFiles.FromMessage(message.Files)),
        out action);
}
