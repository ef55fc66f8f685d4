using Vivim.Actors.Settings;
using Vivim.Protocol.Input;
using Vivim.Protocol.V1;

namespace Vivim.Social.Residents;

/// <summary>The sections <c>residents</c> and <c>operator</c> of hocon/vivim.conf.</summary>
/// <param name="Site">Where invitation links lead, or null.</param>
internal sealed record ResidentSettings(OperatorTerms Terms, long MaxPeople, Uri? Site)
{
    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static ResidentSettings From(SettingsReader reader)
    {
        var policy = reader.OneOf("residents.policy", "auto", "open", "invitation", "closed");
        var site = PublicUrl.Read(reader);
        if (policy == "auto") policy = site is null ? "open" : "invitation";
        var terms = new OperatorTerms
        {
            Name = ReadText(reader, "operator.name", 100, isOneLine: true),
            Rules = ReadText(reader, "operator.rules", 10_000, isOneLine: false),
            Contact = ReadText(reader, "operator.contact", 200, isOneLine: true),
            Policy = Enum.Parse<ResidentPolicy>(policy, ignoreCase: true),
        };
        return new ResidentSettings(terms, reader.Number("residents.max-people", 1, 100_000_000), site);
    }

    private static string ReadText(SettingsReader reader, string key, int maxLength, bool isOneLine)
    {
        var text = PastedText.NormalizeLines(reader.Text(key)).Trim();
        if (text.EnumerateRunes().Count() <= maxLength && !(isOneLine && text.Any(char.IsControl))) return text;
        throw reader.Wrong(key, text, $"{(isOneLine ? "one line" : "a text")} of at most {maxLength} characters");
    }
}
