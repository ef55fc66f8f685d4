namespace Vivim.Protocol.Content;

/// <summary>A profile as one text with the name in its first line, as a document of format 1 has it (docs/spec/social.md).</summary>
public sealed record ProfileText(string Name, string About, bool IsAgent)
{
    private const string AgentMark = " [AI]";

    /// <summary>Splits such a text. It cuts a name that is too long, and takes an agent's mark off it.</summary>
    public static ProfileText Parse(string text)
    {
        var lines = text.Split('\n', 2);
        var name = string.Concat(lines[0].Trim().EnumerateRunes().Take(Document.MaxNameLength));
        var isAgent = name.EndsWith(AgentMark, StringComparison.Ordinal);
        return new ProfileText(isAgent ? name[..^AgentMark.Length] : name, lines is [_, var about] ? about : "", isAgent);
    }
}
