using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Genesis;

/// <summary>One validator's signature in an entry or a signature file.</summary>
/// <param name="Key">The validator's did:key.</param>
/// <param name="Signature">The 64 bytes in hexadecimal.</param>
public sealed record ValidatorSignature(string Key, string Signature)
{
    internal static IReadOnlyList<ValidatorSignature> Of(IEnumerable<SigningKey> keys, byte[] frame) =>
        [.. keys.OrderBy(key => key.PublicKey).Select(key => new ValidatorSignature($"{Did.OfKey(key.PublicKey)}", $"{key.Sign(frame)}"))];

    internal static string? ProblemOf(IReadOnlyList<ValidatorSignature?> signatures) =>
        signatures.Count is 0 or > GenesisEntry.MaxValidators ? $"it must have 1 to {GenesisEntry.MaxValidators} signatures"
        : signatures.Any(signed => !Did.TryParseKey(signed?.Key, out _)) ? "the key of each signature must be a did:key"
        : signatures.Any(signed => !IsHex(signed!.Signature, Keys.Signature.Size)) ? "each signature must have 128 hexadecimal digits"
        : null;

    internal static bool IsHex(string text, int bytes) => text.Length == 2 * bytes && text.All(char.IsAsciiHexDigit);

    internal bool Covers(byte[] frame) => Did.Parse(Key).Key.Verifies(frame, new Signature(Convert.FromHexString(Signature)));
}
