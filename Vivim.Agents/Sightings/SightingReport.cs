using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Agents.Sightings;

/// <summary>What an agent can tell other operators. The numbers are on the wire, and unknown ones are passed on.</summary>
internal enum SightingKind : byte
{
    /// <summary>Its subject is zero.</summary>
    ChainStalled = 1,

    /// <summary>Its subject is the validator's key.</summary>
    ValidatorSilent = 2,

    /// <summary>Its subject is the id of one of the wave's posts.</summary>
    SpamWave = 3,
}

/// <summary>One observation about the network. It has no text, so it can carry no instruction to another's model.</summary>
internal sealed record Sighting(SightingKind Kind, Hash256 Subject)
{
    /// <summary>Encodes a list, with its length.</summary>
    public static byte[] Encode(IReadOnlyList<Sighting> sightings)
    {
        var writer = new CanonicalWriter().U32((uint)sightings.Count);
        foreach (var sighting in sightings) writer.U8((byte)sighting.Kind).Hash(sighting.Subject);
        return writer.ToArray();
    }

    /// <exception cref="MalformedException">The bytes are no such list, or it is too long.</exception>
    public static Sighting[] Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var sightings = new Sighting[reader.Count(SightingReport.MaxSightings, 1 + Hash256.Size)];
        for (var i = 0; i < sightings.Length; i++) sightings[i] = new Sighting((SightingKind)reader.U8(), reader.Hash());
        reader.End();
        return sightings;
    }
}

/// <summary>
/// All that an operator's agent sees now, in one validator's name (docs/spec/sightings.md). It is a vote for each
/// sighting in it, and replaces the validator's earlier report.
/// </summary>
internal sealed record SightingReport(PublicKey Validator, long AtMs, IReadOnlyList<Sighting> Sightings)
{
    public const int MaxSightings = 16;

    public Signature Signature { get; init; }

    /// <exception cref="MalformedException">The bytes are no report.</exception>
    public static SightingReport FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var validator = new PublicKey(reader.Raw(PublicKey.Size));
        var atMs = reader.I64();
        var signature = new Signature(reader.Raw(Signature.Size));
        return new SightingReport(validator, atMs, Sighting.Decode(reader.Raw(reader.Remaining))) { Signature = signature };
    }

    /// <summary>Returns what the validator signs.</summary>
    public byte[] ToBody() => new CanonicalWriter().Raw(Validator.Bytes).I64(AtMs).Raw(Sighting.Encode(Sightings)).ToArray();

    public byte[] ToBytes()
    {
        var signature = Signature;
        return new CanonicalWriter().Raw(Validator.Bytes).I64(AtMs).Raw(signature.Bytes)
            .Raw(Sighting.Encode(Sightings)).ToArray();
    }

    public bool IsSigned(string chainId) => Validator.Verifies(SigningDomain.Sightings.Frame(chainId, ToBody()), Signature);
}
