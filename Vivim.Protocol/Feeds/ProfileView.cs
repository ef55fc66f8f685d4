using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Protocol.Feeds;

/// <summary>A person's profile, as far as a node has it.</summary>
/// <param name="Revision">Null if the person has no profile.</param>
/// <param name="Document">Null without a profile, or if the node lacks the document.</param>
/// <param name="IsPending">Whether the document is about to come.</param>
public sealed record ProfileView(Did Person, Revision? Revision, Document? Document, bool IsPending)
{
    /// <summary>The most characters of a name. The rules cannot see a document, so readers cut a longer one.</summary>
    public const int MaxNameLength = 64;

    /// <summary>Whether the person has deleted their account. The profile is empty then.</summary>
    public bool IsDeleted { get; init; }

    /// <summary>The display name, or empty.</summary>
    public string Name => Document is null ? "" : NameOf(Document);

    /// <summary>The lines after the name.</summary>
    public string About => Document?.Text.Split('\n', 2) is [_, var rest] ? rest : "";

    /// <summary>The display name in a profile's document.</summary>
    public static string NameOf(Document document)
    {
        var firstLine = document.Text.Split('\n', 2)[0].Trim();
        return firstLine.Length <= MaxNameLength
            ? firstLine
            : string.Concat(firstLine.EnumerateRunes().Take(MaxNameLength));
    }
}
