using Vivim.Protocol.Encoding;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender claims a domain. An empty one withdraws its claim.</summary>
public sealed record ClaimDomainAction(string Domain) : TransactionAction
{
    internal static Refusal? Decode(V1.ClaimDomain message, out TransactionAction? action) => Fields.Read(
        () => message.Domain.Length == 0 || DomainName.IsCanonical(message.Domain)
            ? new ClaimDomainAction(message.Domain)
            : throw new MalformedException($"a domain is in lower case, and has {DomainName.Form}"),
        out action);
}

/// <summary>Whether a validator has seen the record of a claim. <paramref name="Domain"/> is the domain's hash.</summary>
public sealed record DomainReport(Did Person, Hash256 Domain, bool IsSeen);

/// <summary>A validator reports what it has found in the DNS.</summary>
public sealed record AttestDomainsAction(IReadOnlyList<DomainReport> Attestations) : AuthorityAction
{
    /// <summary>The most attestations of one transaction.</summary>
    public const int MaxCount = 32;

    internal static Refusal? Decode(V1.AttestDomains message, out TransactionAction? action) => Fields.Read(
        () => message.Attestations.Count is > 0 and <= MaxCount
            ? new AttestDomainsAction([.. message.Attestations.Select(Read)])
            : throw new MalformedException($"1 to {MaxCount} attestations are allowed, not {message.Attestations.Count}"),
        out action);

    private static DomainReport Read(V1.DomainAttestation entry) => new(
        new Did(DidMethod.Vivim, Fields.Hash(entry.Person, "a person's identifier")),
        Fields.Hash(entry.Domain, "a domain's hash"),
        entry.IsSeen);
}

/// <summary>The sender shows that it holds another key.</summary>
public sealed record LinkKeyAction(PublicKey Key, Signature Signature) : TransactionAction
{
    internal static Refusal? Decode(V1.LinkKey message, out TransactionAction? action) => Fields.Read(
        () => new LinkKeyAction(Fields.Key(message.Key, "the key"), Fields.Signature(message.Signature, "a signature")),
        out action);
}

/// <summary>The sender removes a linked key.</summary>
public sealed record UnlinkKeyAction(PublicKey Key) : TransactionAction
{
    internal static Refusal? Decode(V1.UnlinkKey message, out TransactionAction? action) =>
        Fields.Read(() => new UnlinkKeyAction(Fields.Key(message.Key, "the key")), out action);
}
