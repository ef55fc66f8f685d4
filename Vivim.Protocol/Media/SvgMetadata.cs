using System.Text.RegularExpressions;

namespace Vivim.Protocol.Media;

/// <summary>Lets an SVG picture pass only if it is a bare drawing. Cleaning one would take an XML editor.</summary>
internal static partial class SvgMetadata
{
    [GeneratedRegex("<(?:[a-z]+:)?svg[^a-z]", RegexOptions.None, 5_000)]
    private static partial Regex Root { get; }

    /// <summary>Comments, descriptions, editors' own namespaces and attributes, and embedded or linked files.</summary>
    [GeneratedRegex(
        @"<!(?!DOCTYPE)|<\?(?!xml )|<(?:metadata|title|desc|image|script|foreignObject)|xmlns:(?!xlink=)|data[:-]|file:",
        RegexOptions.None,
        5_000)]
    private static partial Regex Metadata { get; }

    /// <summary>Drops a byte order mark, and the zeros between the ASCII characters of UTF-16.</summary>
    /// <param name="bytes">One character for each byte.</param>
    public static string ToAscii(string bytes) => bytes switch
    {
        ['\xEF', '\xBB', '\xBF', .. var rest] => rest,
        ['\xFF', '\xFE', ..] or ['\xFE', '\xFF', ..] => bytes[2..].Replace("\0", "", StringComparison.Ordinal),
        _ => bytes,
    };

    /// <summary>A web page may hold drawings, and is a document all the same.</summary>
    public static bool IsSvg(string text) =>
        text.TrimStart('\t', '\n', '\r', ' ').StartsWith('<')
        && Root.Match(text) is { Success: true } root
        && !text.AsSpan(0, root.Index).Contains("<html", StringComparison.OrdinalIgnoreCase);

    public static void RequireNone(FileEdits file)
    {
        if (file.Length > FileEdits.MaxReadBytes || Metadata.IsMatch(ToAscii(file.ReadText(0, (int)file.Length))))
        {
            throw new UncleanableFileException("it is an SVG picture with more than a drawing");
        }
    }
}
