using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Proofs;

/// <summary>
/// Lets a proof leave out the set changes after an earlier one. More than a third of that one's power has signed the
/// header, so a correct validator vouches for it (Tendermint's light client, arXiv 2010.07031, §4).
/// </summary>
/// <param name="TrustedHeight">The height of the earlier change's header, or 0 for the genesis.</param>
/// <param name="Validators">The header's own set, which the verifier does not know yet.</param>
public sealed record SetSkip(ulong TrustedHeight, ValidatorSet Validators)
{
    /// <summary>Whether the signers of a verified certificate hold more than a third of a trusted set's power.</summary>
    /// <param name="validators">The set that the certificate's indexes refer to.</param>
    public static bool IsVouchedFor(CommitCertificate certificate, ValidatorSet validators, ValidatorSet trusted)
    {
        var signers = certificate.Signatures.Select(signature => validators[signature.ValidatorIndex].Key).ToHashSet();
        var power = 0UL;
        for (var i = 0; i < trusted.Count; i++)
        {
            if (signers.Contains(trusted[i].Key)) power += trusted[i].Power;
        }

        return trusted.IsOneCorrect(power);
    }
}

/// <summary>
/// The last header before a new validator set takes over, its certificate from the old set, and the new set.
/// </summary>
public sealed record ValidatorSetChange(BlockHeader Header, CommitCertificate Certificate, ValidatorSet Next)
{
    internal const int MinSize = 256;

    /// <summary>Stands where a set's count would. No set is empty, so older files cannot have it.</summary>
    private const uint SkipMark = 0;

    /// <summary>Null if this change follows the one before it directly.</summary>
    public SetSkip? Skip { get; init; }

    /// <summary>Writes the header, the certificate, the skip if there is one, and the new set, in this order.</summary>
    public void Encode(CanonicalWriter writer)
    {
        Header.Encode(writer);
        Certificate.Encode(writer);
        Skip?.Validators.Encode(writer.U32(SkipMark).U64(Skip.TrustedHeight));
        Next.Encode(writer);
    }

    /// <summary>Reads a set change without verifying it.</summary>
    /// <exception cref="MalformedException">The input is truncated or is not a set change.</exception>
    public static ValidatorSetChange Decode(ref CanonicalReader reader)
    {
        var header = BlockHeader.Decode(ref reader);
        var certificate = CommitCertificate.Decode(ref reader);
        var ahead = reader;
        SetSkip? skip = null;
        if (ahead.U32() == SkipMark)
        {
            skip = new SetSkip(ahead.U64(), ValidatorSet.Decode(ref ahead));
            reader = ahead;
        }

        return new ValidatorSetChange(header, certificate, ValidatorSet.Decode(ref reader)) { Skip = skip };
    }
}
