using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Content;

/// <summary>
/// A text with a warning in its first line, as a private post has it, and a document of format 1 (docs/spec/social.md).
/// </summary>
/// <param name="Warning">Empty if the text has none.</param>
/// <param name="Body">What a client shows only on request, if there is a warning.</param>
public sealed record ContentWarning(string Warning, string Body)
{
    /// <summary>The most characters of a warning that a client writes.</summary>
    public const int MaxLength = 200;

    private const string Prefix = "CW: ";

    /// <summary>Splits a post's text.</summary>
    public static ContentWarning Parse(string text)
    {
        if (!text.StartsWith(Prefix, StringComparison.Ordinal)) return new ContentWarning("", text);
        var lines = text.Split('\n', 2);
        var warning = lines[0][Prefix.Length..].Trim();
        var body = lines.Length > 1 ? lines[1].TrimStart('\n') : "";
        return new ContentWarning(warning, warning.Length > 0 ? body : text);
    }

    /// <summary>The text that <see cref="Parse"/> splits.</summary>
    /// <exception cref="MalformedException">The warning is too long, or has a line break.</exception>
    public string ToText()
    {
        var warning = Warning.Trim();
        if (warning.EnumerateRunes().Count() > MaxLength || warning.Any(char.IsControl))
        {
            throw new MalformedException($"a content warning is one line of at most {MaxLength} characters");
        }

        return warning.Length == 0 ? Body : $"{Prefix}{warning}\n\n{Body}".TrimEnd('\n');
    }
}
