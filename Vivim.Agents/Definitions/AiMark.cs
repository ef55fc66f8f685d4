namespace Vivim.Agents.Definitions;

/// <summary>
/// The mark at the end of an agent's name. It is part of the name because every node, app and release shows that.
/// </summary>
internal static class AiMark
{
    /// <summary>The longest name that leaves room for the mark within the 64 characters that readers show.</summary>
    public const int MaxNameLength = 59;

    private const string Suffix = " [AI]";

    public static string CreateName(AgentDefinition agent) => agent.DisplayName + Suffix;

    /// <summary>Creates the text of an agent's profile, whose first line is its name.</summary>
    public static string CreateProfile(AgentDefinition agent) =>
        $"{CreateName(agent)}\nThis account is an AI agent.\n{agent.About}".TrimEnd();

    /// <summary>Whether a name says that it is an agent's. An agent of another program may not say so.</summary>
    public static bool IsOn(string name) => name.EndsWith(Suffix, StringComparison.Ordinal);
}
