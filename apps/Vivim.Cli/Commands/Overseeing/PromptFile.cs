using System.Text.RegularExpressions;
using Vivim.Cli.Output;
using Vivim.Protocol;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary>The file of <c>vivim ai batch submit</c>: plain text, with one prompt on each line.</summary>
internal static partial class PromptFile
{
    /// <summary>How the formats begin in which people also keep prompts. Their lines would be paid for as prompts.</summary>
    [GeneratedRegex(
        """\A\s*(?:(?<JSON>\{\s*"[^"\n]*"\s*:|\[\s*(?:\{\s*"|"[^\n]*"\s*[,\]]))|(?<RTF>\{\\rtf)"""
        + @"|(?<XML><\?xml)|(?<HTML><!DOCTYPE html|<html)|(?<PDF>%PDF-))",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1_000)]
    private static partial Regex OtherFormat { get; }

    /// <exception cref="CommandFailedException">MALFORMED: the file is in another format.</exception>
    /// <exception cref="IOException">It cannot be read, or is no text.</exception>
    public static string[] Read(string path, int maxBytes)
    {
        var text = RegularFile.ReadText(path, maxBytes);
        if (FindOtherFormat(path, text) is { } format)
        {
            throw new CommandFailedException(
                "MALFORMED", $"{path} is in the format {format}: save it as plain text, with one prompt on each line");
        }

        return text.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }

    /// <summary>Only its name tells a table from sentences with commas.</summary>
    private static string? FindOtherFormat(string path, string text) =>
        Path.GetExtension(path).ToUpperInvariant() is (".CSV" or ".TSV" or ".JSON" or ".JSONL") and var extension
            ? extension[1..]
            : OtherFormat.Match(text).Groups.Values.Skip(1).FirstOrDefault(group => group.Success)?.Name;
}
