using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender lets <paramref name="Voter"/> vote in its name. Null appoints nobody.</summary>
public sealed record AppointVoterAction(Did? Voter) : AuthorityAction
{
    internal static Refusal? Decode(V1.AppointVoter message, out TransactionAction? action) => Fields.Read(
        () => new AppointVoterAction(message.Voter.Length == 0 ? null : Fields.Person(message.Voter, "the voter")),
        out action);
}
