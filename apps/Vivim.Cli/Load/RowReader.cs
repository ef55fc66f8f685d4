using System.Text;
using System.Text.RegularExpressions;
using CsvHelper;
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

    [GeneratedRegex("""^(?:"[^"]*")+$""", RegexOptions.None, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex QuotedField { get; }

    /// <exception cref="InvalidDataException">A row's quotes do not match, or the text exceeds a limit.</exception>
    public static IEnumerable<Row> Read(BoundedReader text, char separator)
    {
        // The parser splits only at a tab or printable ASCII, so a comma stands in for any other separator.
        var isPrintable = separator is '\t' or (>= ' ' and <= '~');
        if (!isPrintable) text.SwappedWithComma = separator;
        var options = new CsvReaderOptions
        {
            // CSV knows no runs of blanks, so then the parser only finds the lines.
            Separator = isPrintable ? separator : ',',
            Mode = separator == Blank ? CsvMode.NoEscape : CsvMode.Rfc4180,
            HasHeader = false,
            SkipEmptyLines = false,
            TrimWhitespace = separator != Blank,
            TrackLineNumbers = true,
        };
        using var parser = CsvReader.Create(text, options, leaveOpen: true);
        var isInTable = false;
        while (parser.Read())
        {
            var line = (int)parser.LineNumber;
            var record = text.Restore(parser.Current.ToString());
            text.BeginRecord(line + record.Count('\n') + 1);
            var isSeparatorLine = line == 1 && record.StartsWith(SeparatorLine, StringComparison.Ordinal);
            if (isInTable && separator is not (Blank or '\t')) RequireClearComment(record, separator, line);
            // KONECT's comments stand above the edges.
            var isKonectComment = !isInTable && record.StartsWith('%');
            if (isSeparatorLine || isKonectComment || record.AsSpan().TrimStart() is [] or ['#', ..]) continue;

            var fields = Array.ConvertAll(
                separator == Blank ? SplitAtBlanks(record) : ReadFields(parser),
                field => PastedText.Trim(text.Restore(field)));
            if (Array.TrueForAll(fields, field => field.Length == 0)) continue;
            isInTable = true;
            yield return new Row(line, fields);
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
    private static string[] ReadFields(CsvReader parser)
    {
        for (var index = 0; index < parser.FieldCount; index++)
        {
            var raw = parser.GetRawSpan(index).Trim(" \t"u8);
            if (raw.StartsWith((byte)'"') && !QuotedField.IsMatch(Encoding.UTF8.GetString(raw)))
            {
                throw new InvalidDataException(
                    $"line {parser.LineNumber} has a quote that does not end its field: close it, or double it");
            }
        }

        return parser.Current.ToArray();
    }
}
