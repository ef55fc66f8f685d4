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
    /// <summary>Whether the person has deleted their account. The profile is empty then.</summary>
    public bool IsDeleted { get; init; }

    /// <summary>The display name, or empty.</summary>
    public string Name => Document?.Name ?? "";

    /// <summary>What the person says about themselves.</summary>
    public string About => Document?.Text ?? "";

    /// <summary>Whether the profile says that it is an AI agent's.</summary>
    public bool IsAgent => Document is { IsAgent: true };

    /// <summary>Writes a name for places that have only text, such as a terminal. An agent's then has a mark.</summary>
    public static string Label(string name, bool isAgent) => isAgent ? $"{name} [AI]".TrimStart() : name;
}
