using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.State;

/// <summary>The state keys of voting power and stake (docs/spec/stake.md).</summary>
public static class StakeKey
{
    /// <summary>The first byte of a candidate's key.</summary>
    public const byte CandidateTag = (byte)'c';

    /// <summary>The first byte of the key of a DID's shares.</summary>
    public const byte HoldingsTag = (byte)'m';

    /// <summary>The first byte of an unbonding pool's key.</summary>
    public const byte UnbondingTag = (byte)'z';

    /// <summary>The first byte of an escrow's key.</summary>
    public const byte EscrowTag = (byte)'X';

    private const byte TombstoneTag = (byte)'J';
    private const byte SingletonTag = (byte)'B';

    /// <summary>
    /// The source of the voting power, and a pending switch. Absent on a chain that has only had authority.
    /// </summary>
    public static readonly byte[] Policy = [SingletonTag, 1];

    /// <summary>The keys of the candidates that an election considers.</summary>
    public static readonly byte[] Candidates = [SingletonTag, 2];

    /// <summary>The keys of the validators that have a slash in escrow.</summary>
    public static readonly byte[] Escrows = [SingletonTag, 3];

    /// <summary>How many blocks each validator has signed, and its conduct.</summary>
    public static readonly byte[] Participation = [SingletonTag, 4];

    /// <summary>The slot below which no vote can be punished, whatever maxEvidenceAge is now: u64.</summary>
    public static readonly byte[] EvidenceFloor = [SingletonTag, 5];

    /// <summary>The keys of the validators that have signed lately. From rules-version 4 on.</summary>
    public static readonly byte[] RecentSigners = [SingletonTag, 6];

    /// <summary>The keys of the validators whose power is capped, because they had not signed.</summary>
    public static readonly byte[] Capped = [SingletonTag, 7];

    /// <summary>The last slot that participation has counted, and the validators that it has credited for it.</summary>
    public static readonly byte[] SlotSigners = [SingletonTag, 8];

    /// <summary>A candidate and its pool. Absent once the pool has no shares.</summary>
    public static byte[] Candidate(in PublicKey validator) => [CandidateTag, .. validator.Bytes];

    /// <summary>A DID's shares in candidates' pools and in unbonding pools.</summary>
    public static byte[] Holdings(in Did did) => [HoldingsTag, (byte)did.Method, .. did.Identifier.Bytes];

    /// <summary>The pool of what has left a candidate in an epoch.</summary>
    public static byte[] Unbonding(in PublicKey validator, ulong epoch) =>
        new CanonicalWriter(41).U8(UnbondingTag).Raw(validator.Bytes).U64(epoch).ToArray();

    /// <summary>What a slash by proposal has taken from a validator, until it can no longer be appealed.</summary>
    public static byte[] Escrow(in PublicKey validator) => [EscrowTag, .. validator.Bytes];

    /// <summary>The height at which a validator was slashed for a double signature: u64. It is never deleted.</summary>
    public static byte[] Tombstone(in PublicKey validator) => [TombstoneTag, .. validator.Bytes];
}
