using System.Globalization;
using System.Text.RegularExpressions;
using CsvHelper;
using CsvHelper.Configuration;
using Vivim.Protocol.Input;

namespace Vivim.Cli.Load;

/// <summary>A row of a table that is neither empty nor a comment.</summary>
/// <param name="Line">Where the row begins, from 1.</param>
/// <param name="Fields">Without quotes, and without the spaces around them.</param>
internal readonly record struct Row(int Line, string[] Fields);

/// <summary>Splits a text into rows and fields: as CSV (RFC 4180), or at runs of spaces and tabs.</summary>
internal static partial class RowReader
{
    /// <summary>The separator that stands for any run of spaces and tabs.</summary>
    public const char Blank = ' ';

    /// <summary>The line with which Excel can be told the separator.</summary>
    public const string SeparatorLine = "sep=";

    private static readonly char[] Blanks = [' ', '\t', '\u00A0'];

    [GeneratedRegex("""(?:"(?<field>[^"]*)"(?!\S)|(?<field>\S+))""", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex BlankSeparatedField { get; }

    /// <exception cref="InvalidDataException">A row's quotes do not match, or the text exceeds a limit.</exception>
    public static IEnumerable<Row> Read(BoundedReader text, char separator)
    {
        var configuration = new CsvConfiguration(CultureInfo.InvariantCulture)
        {
            // CSV knows no runs of blanks, so then the parser only finds the lines. No decoded text has a NUL.
            Delimiter = separator == Blank ? "\0" : separator.ToString(),
            Mode = separator == Blank ? CsvMode.NoEscape : CsvMode.RFC4180,
            IgnoreBlankLines = false,
            TrimOptions = separator == Blank ? TrimOptions.None : TrimOptions.Trim,
            BadDataFound = bad => RequireBalancedQuotes(bad.Field, text.Line),
        };
        using var parser = new CsvParser(text, configuration, leaveOpen: true);
        var isInTable = false;
        for (; parser.Read(); text.BeginRecord(parser.RawRow + 1))
        {
            var record = parser.RawRecord;
            var isSeparatorLine = text.Line == 1 && record.StartsWith(SeparatorLine, StringComparison.Ordinal);
            if (isInTable && separator is not (Blank or '\t')) RequireClearComment(record, separator, text.Line);
            // KONECT's comments stand above the edges.
            var isKonectComment = !isInTable && record.StartsWith('%');
            if (isSeparatorLine || isKonectComment || record.AsSpan().TrimStart() is [] or ['#', ..]) continue;

            var fields = Array.ConvertAll(separator == Blank ? SplitAtBlanks(record) : parser.Record!, PastedText.Trim);
            if (Array.TrueForAll(fields, field => field.Length == 0)) continue;
            isInTable = true;
            yield return new Row(text.Line, fields);
        }
    }

    private static string[] SplitAtBlanks(string record) => record.Contains('"', StringComparison.Ordinal)
        ? [.. BlankSeparatedField.Matches(record).Select(match => match.Groups["field"].Value)]
        : record.Split(Blanks, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>CSV has no comments, so a hashtag or a spreadsheet's #N/A may well begin a row.</summary>
    private static void RequireClearComment(string record, char separator, int line)
    {
        if (record is ['#', not ' ', ..] && record.Contains(separator, StringComparison.Ordinal))
        {
            throw new InvalidDataException(
                $"line {line} begins with '#': put a space after that for a comment, or quotes around a name");
        }
    }

    /// <summary>
    /// A quote within a field is harmless. One that opens a field and does not end it swallows the rows after it.
    /// </summary>
    private static void RequireBalancedQuotes(string field, int line)
    {
        if (field.AsSpan().TrimStart() is ['"', ..])
        {
            throw new InvalidDataException($"line {line} has a quote that does not end its field: close it, or double it");
        }
    }
}
