using System.Text.RegularExpressions;
using Vivim.Extensions;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.ToolServers;

/// <summary>
/// The name under which a server's tool is granted and declared: SERVER__TOOL, in the characters that every provider takes.
/// No server's name yields two underscores in a row, so no server can take the name of another's tool.
/// </summary>
internal static partial class ServerToolName
{
    public const string ServerRule = "up to 24 lower-case letters, digits and single hyphens, beginning with a letter";

    [GeneratedRegex(@"\A(?=.{1,24}\z)[a-z][a-z0-9]*(?:-[a-z0-9]+)*\z", RegexOptions.None, 10_000)]
    private static partial Regex Server { get; }

    [GeneratedRegex(@"\A(?=.{1,64}\z)[a-z][a-z0-9]*(?:_[a-z0-9]+)*__[A-Za-z0-9_]+\z", RegexOptions.None, 10_000)]
    private static partial Regex Whole { get; }

    public static bool IsServer(string name) => Server.IsMatch(name);

    /// <summary>Whether a name has the form of a server's tool. Such a tool may come and go while the node runs.</summary>
    public static bool IsValid(string name) => Whole.IsMatch(name);

    public static string Create(string server, string ownName) =>
        new([.. $"{server}__{ownName}".Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_').Take(Tool.MaxNameLength)]);

    /// <summary>Creates the refusal of a server's tool that cannot be used.</summary>
    public static CallRefusedException RefuseUnapproved(string name) => ErrorReason.ToolForbidden.Because(
        $"no server has an approved tool {name}, or it has changed since its approval; see: vivim ai servers list");
}
