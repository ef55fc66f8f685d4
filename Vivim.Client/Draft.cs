using System.Security.Cryptography;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;

namespace Vivim.Client;

/// <summary>A file that is stored already, with its caption.</summary>
public sealed record Attachment(Cid Cid, Caption Caption);

/// <summary>What a post, an edit or a profile is to say. <see cref="Document"/> has the limits.</summary>
/// <param name="Language">A BCP 47 tag, or empty.</param>
public sealed record Draft(string Text, string Language = "")
{
    /// <summary>At most 4. <see cref="Person.AttachAsync"/> makes them.</summary>
    public IReadOnlyList<Attachment> Attachments { get; init; } = [];

    /// <summary>The document of this draft for one transaction, with a fresh salt.</summary>
    public Document ToDocument(Did author, ulong nonce) => new(
        author, nonce, new Hash256(RandomNumberGenerator.GetBytes(Hash256.Size)), Text, Language,
        [.. Attachments.Select(one => one.Caption)]);
}
