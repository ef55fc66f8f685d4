namespace Vivim.Mls;

/// <summary>A member of a group. Two members are equal if all their fields have the same content.</summary>
/// <param name="LeafIndex">The member's leaf, which a new member may get once this one has been removed.</param>
/// <param name="Identity">The identity of the member's basic credential.</param>
/// <param name="SignatureKey">The member's Ed25519 public key.</param>
public sealed record GroupMember(int LeafIndex, byte[] Identity, byte[] SignatureKey)
{
    /// <inheritdoc/>
    public bool Equals(GroupMember? other) =>
        other is not null
        && LeafIndex == other.LeafIndex
        && Identity.SequenceEqual(other.Identity)
        && SignatureKey.SequenceEqual(other.SignatureKey);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(LeafIndex, BytesComparer.Instance.GetHashCode(SignatureKey));
}

/// <summary>A commit that the delivery service has yet to accept.</summary>
/// <param name="Next">The group in the next epoch. Use it if the commit is accepted, and discard it otherwise.</param>
/// <param name="Commit">The MLSMessage for the present members.</param>
/// <param name="Welcome">The MLSMessage for the added members, or null if there are none.</param>
public sealed record StagedCommit(MlsGroup Next, byte[] Commit, byte[]? Welcome);

/// <summary>The result of another member's commit.</summary>
/// <param name="Sender">The committer.</param>
/// <param name="Next">The group in the next epoch, or null if the commit removes this member.</param>
public sealed record ProcessedCommit(GroupMember Sender, MlsGroup? Next);

/// <summary>Decrypted application data, and the member who signed it.</summary>
public sealed record ApplicationMessage(GroupMember Sender, byte[] Data);
