using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Governance;

/// <summary>An amount of units for an account.</summary>
public sealed record Payment(Did Recipient, ulong Amount)
{
    /// <summary>Adds up payments without overflow.</summary>
    public static UInt128 Sum(IEnumerable<Payment> payments) =>
        payments.Aggregate(UInt128.Zero, (sum, payment) => sum + payment.Amount);

    /// <summary>The protobuf form.</summary>
    public V1.PaymentEntry ToMessage() => new() { Recipient = Recipient.ToString(), Amount = Amount };

    /// <exception cref="MalformedException">Nobody could spend the payment, or no chain could make it.</exception>
    internal static Payment Read(string? recipient, ulong amount)
    {
        if (!Did.TryParse(recipient, out var did)) throw new MalformedException("a recipient is not a DID");
        if (did.Method == DidMethod.Key && !did.Key.CanVerify)
        {
            throw new MalformedException($"the recipient {did} is a key that can sign nothing");
        }

        return amount is > 0 and <= TokenAmount.MaxSupply
            ? new Payment(did, amount)
            : throw new MalformedException($"an amount is 1 to {TokenAmount.MaxSupply} units, not {amount}");
    }

    /// <exception cref="MalformedException">There are none or too many, or a recipient is there twice.</exception>
    internal static IReadOnlyList<Payment> RequireList(IReadOnlyList<Payment> payments, int maxCount)
    {
        if (payments.Count == 0 || payments.Count > maxCount)
        {
            throw new MalformedException($"1 to {maxCount} recipients are allowed, not {payments.Count}");
        }

        var repeated = payments.CountBy(payment => payment.Recipient).FirstOrDefault(count => count.Value > 1);
        return repeated.Value == 0 ? payments : throw new MalformedException($"{repeated.Key} is named twice");
    }
}
