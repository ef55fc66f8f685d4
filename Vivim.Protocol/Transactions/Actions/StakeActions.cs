using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender becomes the operator of a candidate, and bonds its first stake.</summary>
/// <param name="Consent">Null if the sender is the validator's own key.</param>
public sealed record RegisterCandidateAction(PublicKey Validator, ulong Amount, ulong CommissionPpm, Signature? Consent)
    : TransactionAction
{
    /// <inheritdoc/>
    public override ulong Outlay => Amount;

    internal static Refusal? Decode(V1.RegisterCandidate message, out TransactionAction? action) => Fields.Read(
        () => new RegisterCandidateAction(
            Fields.Key(message.Validator, "the validator"),
            Fields.Amount(message.Amount),
            message.CommissionPpm,
            message.Consent.IsEmpty ? null : Fields.Signature(message.Consent, "a consent")),
        out action);
}

/// <summary>An operator changes its share of a candidate's rewards.</summary>
public sealed record SetCommissionAction(PublicKey Validator, ulong CommissionPpm) : TransactionAction
{
    internal static Refusal? Decode(V1.SetCommission message, out TransactionAction? action) => Fields.Read(
        () => new SetCommissionAction(Fields.Key(message.Validator, "the validator"), message.CommissionPpm), out action);
}

/// <summary>The sender bonds tokens with a candidate.</summary>
public sealed record DelegateAction(PublicKey Validator, ulong Amount) : TransactionAction
{
    /// <inheritdoc/>
    public override ulong Outlay => Amount;

    internal static Refusal? Decode(V1.Delegate message, out TransactionAction? action) => Fields.Read(
        () => new DelegateAction(
            Fields.Key(message.Validator, "the validator"), Fields.Amount(message.Amount)), out action);
}

/// <summary>The sender begins to unbond tokens. An <paramref name="Amount"/> of 0 means all.</summary>
public sealed record UndelegateAction(PublicKey Validator, ulong Amount) : TransactionAction
{
    internal static Refusal? Decode(V1.Undelegate message, out TransactionAction? action) => Fields.Read(
        () => new UndelegateAction(Fields.Key(message.Validator, "the validator"), message.Amount), out action);
}

/// <summary>The sender collects what has finished unbonding.</summary>
public sealed record WithdrawAction : TransactionAction
{
    internal static Refusal? Decode(out TransactionAction? action) => Fields.Read(() => new WithdrawAction(), out action);
}

/// <summary>A validator or its operator ends a jailing.</summary>
public sealed record UnjailAction(PublicKey Validator) : TransactionAction
{
    internal static Refusal? Decode(V1.Unjail message, out TransactionAction? action) =>
        Fields.Read(() => new UnjailAction(Fields.Key(message.Validator, "the validator")), out action);
}
