using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Social.Takedowns;

/// <summary>The post, file or person that a report or a takedown is about.</summary>
/// <param name="Name">The id, CID or DID, in its canonical spelling.</param>
/// <param name="Hash">The id, the CID's digest, or the DID's identifier.</param>
public sealed record Target(TargetKind Kind, string Name, Hash256 Hash)
{
    /// <summary>The target for a post.</summary>
    public static Target Of(Hash256 post) => new(TargetKind.Post, $"{post}", post);

    /// <summary>The target for a person.</summary>
    public static Target Of(Did person) => new(TargetKind.Person, $"{person}", person.Identifier);

    /// <summary>Parses an id, a CID or a DID.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static Target Parse(string text)
    {
        if (text.Length == 2 * Hash256.Size && text.All(char.IsAsciiHexDigit)) return Of(Hash256.FromHex(text));
        if (Did.TryParse(text, out var person) && person.Method == DidMethod.Vivim) return Of(person);
        if (Cid.TryParse(text, out var file)) return new Target(TargetKind.File, $"{file}", file.Digest);
        throw ErrorReason.InvalidArgument.Because("a target is a post's id, a file's CID or a person's did:vivim");
    }

    /// <inheritdoc/>
    public override string ToString() => Name;
}
