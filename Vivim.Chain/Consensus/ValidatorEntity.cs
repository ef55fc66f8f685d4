using Vivim.Protocol.Keys;

namespace Vivim.Chain.Consensus;

/// <summary>Names the shard and the entity of a validator, or of its block maker, after the validator's did:key.</summary>
internal static class ValidatorEntity
{
    /// <summary>An id omits this, because Akka.NET would escape the colons in every actor path.</summary>
    private const string Prefix = "did:key:";

    public static string IdOf(PublicKey validator) => Did.OfKey(validator).ToString()[Prefix.Length..];

    /// <exception cref="FormatException">The id is not one of <see cref="IdOf"/>.</exception>
    public static PublicKey KeyOf(string id) => Did.Parse(Prefix + id).Key;
}
