using System.Globalization;
using System.Text;
using Vivim.Protocol.Feeds;

namespace Vivim.Gateway.Web;

/// <summary>Prepares people's text for other sites. The caller still escapes it.</summary>
internal static class SharedText
{
    /// <summary>Drops the characters that XML or HTML forbids, even if escaped.</summary>
    public static string Clean(string text) => string.Concat(text.EnumerateRunes().Where(IsAllowed));

    /// <summary>Makes one clean line, cut between whole characters.</summary>
    public static string Summarize(string text, int maxLength)
    {
        var line = new StringInfo(string.Join(' ', Clean(text).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)));
        return line.LengthInTextElements <= maxLength ? line.String : $"{line.SubstringByTextElements(0, maxLength - 1)}…";
    }

    /// <summary>
    /// Returns a person's clean name, or the DID if there is none. Other sites have no badge, so an agent's name says what
    /// it is.
    /// </summary>
    public static string NameOf(string name, string did, bool isAgent) =>
        ProfileView.Label(Clean(name) is { Length: > 0 } clean ? clean : did, isAgent);

    private static bool IsAllowed(Rune rune) =>
        rune.Value is '\n' or '\t' || !(Rune.IsControl(rune) || rune.Value is 0xFFFE or 0xFFFF);
}
