using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.State;

/// <summary>
/// A sender's account. The first included transaction or the first follower creates it. Until then it counts as <see cref="Empty"/>.
/// </summary>
/// <param name="Nonce">The next transaction's nonce.</param>
/// <param name="QuotaWindow">The window that <paramref name="QuotaUsed"/> counts: height / window heights.</param>
/// <param name="QuotaUsed">Actions included in that window.</param>
/// <param name="Followers">The number of incoming edges. A client that has proven this many followers has the complete list.</param>
/// <param name="Following">The number of outgoing edges.</param>
public sealed record AccountRecord(ulong Nonce, ulong QuotaWindow, uint QuotaUsed, uint Followers, uint Following)
{
    /// <summary>The account of a DID that has no value in the state.</summary>
    public static readonly AccountRecord Empty = new(0, 0, 0, 0, 0);

    /// <summary>Actions left to the sender in a slot.</summary>
    public uint QuotaLeft(ulong slot, uint windowSlots, uint quota) =>
        QuotaWindow == slot / windowSlots ? quota - Math.Min(quota, QuotaUsed) : quota;

    /// <summary>The state value under <see cref="StateKey.Account"/>, 28 bytes.</summary>
    public byte[] ToBytes() => new CanonicalWriter(28).U64(Nonce).U64(QuotaWindow).U32(QuotaUsed).U32(Followers).U32(Following).ToArray();

    /// <summary>Decodes an account from a state value. A missing value means the empty account.</summary>
    /// <exception cref="MalformedException">The input is not an account.</exception>
    public static AccountRecord FromState(byte[]? value) => value is null ? Empty : FromBytes(value);

    /// <summary>Reads the state value that <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not an account.</exception>
    public static AccountRecord FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var record = new AccountRecord(reader.U64(), reader.U64(), reader.U32(), reader.U32(), reader.U32());
        reader.End();
        return record;
    }
}

/// <summary>A registered identity.</summary>
/// <param name="SigningKey">The key that signs the identity's transactions.</param>
/// <param name="RotationKeys">The keys that may replace the signing key, strongest first.</param>
/// <param name="RegistrationHeight">The height of its registration.</param>
public sealed record IdentityRecord(PublicKey SigningKey, IReadOnlyList<PublicKey> RotationKeys, ulong RegistrationHeight)
{
    /// <summary>The state value under <see cref="StateKey.Identity"/>.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter(128).Raw(SigningKey.Bytes).U64(RegistrationHeight).U8((byte)RotationKeys.Count);
        foreach (var key in RotationKeys) writer.Raw(key.Bytes);
        return writer.ToArray();
    }

    /// <summary>Reads the state value that <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not an identity.</exception>
    public static IdentityRecord FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var signing = new PublicKey(reader.Raw(PublicKey.Size));
        var registrationHeight = reader.U64();
        var rotation = IdentityKeys.DecodeRotationKeys(ref reader);
        reader.End();
        return new IdentityRecord(signing, rotation, registrationHeight);
    }
}

/// <summary>An active follow, with the cursor of the event that created it.</summary>
public sealed record EdgeRecord(EventCursor Since)
{
    /// <summary>The state value under <see cref="StateKey.Edge"/>, 12 bytes.</summary>
    public byte[] ToBytes() => new CanonicalWriter(12).U64(Since.Height).U32(Since.Index).ToArray();

    /// <summary>Reads the state value that <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not an edge.</exception>
    public static EdgeRecord FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var record = new EdgeRecord(new EventCursor(reader.U64(), reader.U32()));
        reader.End();
        return record;
    }
}

/// <summary>An authority's open proposal to change the validator set.</summary>
/// <param name="Id">The id of the transaction that made the proposal.</param>
/// <param name="Power">The new voting power. 0 removes the validator.</param>
/// <param name="ProposalHeight">The height at which the proposal was made.</param>
/// <param name="Approvals">The authorities that have approved, including the proposer, ordered by key.</param>
public sealed record ValidatorProposal(
    Hash256 Id, PublicKey Validator, ulong Power, ulong ProposalHeight, IReadOnlyList<PublicKey> Approvals)
{
    /// <summary>A proposal can be approved for this many slots.</summary>
    public const ulong LifetimeSlots = 10_000;

    /// <summary>The state value under <see cref="StateKey.Proposal"/>.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter(256).Hash(Id).Raw(Validator.Bytes).U64(Power).U64(ProposalHeight).U32((uint)Approvals.Count);
        foreach (var key in Approvals) writer.Raw(key.Bytes);
        return writer.ToArray();
    }

    /// <summary>Reads the state value that <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not a proposal.</exception>
    public static ValidatorProposal FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var (id, validator, power, proposedAt) = (reader.Hash(), new PublicKey(reader.Raw(PublicKey.Size)), reader.U64(), reader.U64());
        var approvals = new PublicKey[reader.Count(ValidatorSet.MaxValidators, PublicKey.Size)];
        for (var i = 0; i < approvals.Length; i++)
        {
            approvals[i] = new PublicKey(reader.Raw(PublicKey.Size));
            if (i > 0 && approvals[i] <= approvals[i - 1])
                throw new MalformedException("approvals are not in ascending order of their keys");
        }

        reader.End();
        return new ValidatorProposal(id, validator, power, proposedAt, approvals);
    }
}
