using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions;

/// <summary>What a transaction asks for.</summary>
public abstract record TransactionAction;

/// <summary>Creates <paramref name="Identity"/>, which <paramref name="SigningKey"/> signs for.</summary>
public record RegisterIdentity(Did Identity, PublicKey SigningKey, IReadOnlyList<PublicKey> RotationKeys) : TransactionAction
{
    /// <summary>An identity has at least one and at most this many rotation keys.</summary>
    public const int MaxRotationKeys = 5;
}

/// <summary>The sender follows <paramref name="Followee"/> from now on.</summary>
public sealed record Follow(Did Followee) : TransactionAction;

/// <summary>The sender no longer follows <paramref name="Followee"/>.</summary>
public sealed record Unfollow(Did Followee) : TransactionAction;

/// <summary>An action of an authority: sent by the did:key of a current validator.</summary>
public abstract record AuthorityAction : TransactionAction;

/// <summary>
/// The sender asks the authorities to give <paramref name="Validator"/> this voting power; 0 removes it.
/// Replaces the sender's open proposal.
/// </summary>
public sealed record ProposeValidatorChange(PublicKey Validator, ulong Power) : AuthorityAction;

/// <summary>
/// The sender agrees to the open proposal of <paramref name="Proposer"/>, the id of its transaction being <paramref name="ProposalId"/>.
/// </summary>
public sealed record ApproveValidatorChange(PublicKey Proposer, Hash256 ProposalId) : AuthorityAction;

/// <summary>The sender agrees that the rules of <paramref name="Version"/> are in force from <paramref name="Height"/> on.</summary>
public sealed record ActivateRules(uint Version, ulong Height) : AuthorityAction;

/// <summary>A registration that pays by <paramref name="Work"/>, or by an invitation where that is null.</summary>
public sealed record PaidRegistration(Did Identity, PublicKey SigningKey, IReadOnlyList<PublicKey> RotationKeys, RegistrationWork? Work)
    : RegisterIdentity(Identity, SigningKey, RotationKeys);

/// <summary>The sender spends an invitation on <paramref name="Key"/>.</summary>
public sealed record Invite(PublicKey Key) : TransactionAction;
