using Vivim.Protocol.Encoding;
using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender commits to a batch of objects outside the chain, by their Merkle root.</summary>
public sealed record AnchorAction(Hash256 Root, uint Count, string Kind) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Anchor;

    internal static Refusal? Decode(V1.Anchor message, out TransactionAction? action) => Fields.Read(
        () => new AnchorAction(
            Fields.Hash(message.Root, "a root"),
            message.Count > 0 ? message.Count : throw new MalformedException("an anchor has at least one object"),
            Fields.Word(message.Kind, "an anchor's kind")),
        out action);
}
