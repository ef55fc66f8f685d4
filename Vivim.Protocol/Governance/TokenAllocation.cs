using System.Text.Json.Serialization;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Governance;

/// <summary>An account of a first allocation: a did:vivim or a did:key, and its units.</summary>
public sealed record AllocatedAccount(string Did, ulong Amount);

/// <summary>
/// All the tokens of a chain, and the parameters that its governance begins with. A genesis holds it, or the
/// validators approve it later.
/// </summary>
public sealed record TokenAllocation
{
    /// <summary>The most accounts in a genesis. An approval holds fewer, since it must fit into a transaction.</summary>
    public const int MaxAccounts = 100;

    /// <summary>The units that only proposals can spend.</summary>
    public ulong Treasury { get; init; }

    /// <summary>At least one account, and no DID twice. Their order does not change the hash.</summary>
    public required IReadOnlyList<AllocatedAccount> Accounts { get; init; }

    /// <summary>A parameter that the JSON leaves out has its default.</summary>
    public GovernanceParameters Parameters { get; init; } = new();

    /// <summary>The accounts, ordered by the encodings of their DIDs.</summary>
    /// <exception cref="MalformedException">An account is invalid.</exception>
    [JsonIgnore]
    public IReadOnlyList<Payment> Payments =>
    [
        .. Accounts.Select(account => Payment.Read(account?.Did, account?.Amount ?? 0))
            .OrderBy(payment => payment.Recipient.Method)
            .ThenBy(payment => payment.Recipient.Identifier),
    ];

    /// <summary>The treasury and all accounts together.</summary>
    [JsonIgnore]
    public UInt128 Supply => Payment.Sum(Payments) + Treasury;

    /// <summary>SHA-256 of the encoding. Validators that approve the same hash agree.</summary>
    [JsonIgnore]
    public Hash256 Hash
    {
        get
        {
            var writer = new CanonicalWriter();
            Encode(writer);
            return Hash256.Of(writer.Written);
        }
    }

    /// <summary>The action by which a validator approves this allocation.</summary>
    public V1.ApproveAllocation ToMessage() => new()
    {
        Treasury = Treasury,
        Accounts = { Payments.Select(payment => payment.ToMessage()) },
        Terms = Parameters.ToMessage(),
    };

    internal void Encode(CanonicalWriter writer)
    {
        writer.U64(Treasury).U32((uint)Accounts.Count);
        foreach (var payment in Payments)
        {
            payment.Recipient.Encode(writer);
            writer.U64(payment.Amount);
        }

        Parameters.Encode(writer);
    }

    /// <summary>Returns null if the accounts are valid, otherwise a message.</summary>
    internal string? ValidateAccounts()
    {
        try
        {
            Payment.RequireList(Payments, MaxAccounts);
        }
        catch (MalformedException e)
        {
            return $"in the accounts, {e.Message}";
        }

        if (Supply > TokenAmount.MaxSupply) return $"the supply is at most {TokenAmount.MaxSupply} units";

        // Only a proposal can release the treasury or lower the deposit.
        var price = (UInt128)Parameters.MinDeposit + Parameters.MinFee;
        return Accounts.Any(account => account.Amount >= price)
            ? null
            : $"no account has the {TokenAmount.Format(price)} that a proposal needs";
    }
}
