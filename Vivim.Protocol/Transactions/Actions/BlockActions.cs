using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender blocks a person publicly, so that the rules keep that person away.</summary>
public sealed record BlockPersonAction(Did Person) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Moderate;

    internal static Refusal? Decode(V1.BlockPerson message, out TransactionAction? action) =>
        Fields.Read(() => new BlockPersonAction(Fields.Person(message.Person, "the person to block")), out action);
}

/// <summary>The sender lifts a public block.</summary>
public sealed record UnblockPersonAction(Did Person) : TransactionAction
{
    /// <inheritdoc/>
    public override Permission? NeededPermission => Permission.Moderate;

    internal static Refusal? Decode(V1.UnblockPerson message, out TransactionAction? action) =>
        Fields.Read(() => new UnblockPersonAction(Fields.Person(message.Person, "the person to unblock")), out action);
}
