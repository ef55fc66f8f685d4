using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>
/// The sender asks the authorities to give <paramref name="Validator"/> this voting power; 0 removes it.
/// Replaces the sender's open proposal.
/// </summary>
public sealed record ProposeValidatorChangeAction(PublicKey Validator, ulong Power) : AuthorityAction
{
    internal static Refusal? Decode(V1.ProposeValidatorChange message, out TransactionAction? action)
    {
        action = null;
        if (!Did.TryParse(message.Validator, out var validator) || validator.Method != DidMethod.Key)
            return Refusal.Malformed("the validator is not a did:key");
        if (!validator.Key.CanVerify) return Refusal.Malformed("the validator is a key that can sign nothing");
        action = new ProposeValidatorChangeAction(validator.Key, message.Power);
        return null;
    }
}
