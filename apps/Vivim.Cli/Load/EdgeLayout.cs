using System.Globalization;

namespace Vivim.Cli.Load;

/// <summary>Where the two names stand in the rows of an edge list, for one separator.</summary>
internal sealed class EdgeLayout
{
    private const string NameColumns = "name the two with the people, as in --columns 1,2";

    private readonly bool areColumnsGiven;
    private readonly Row first;
    private readonly int width;

    /// <summary>Why the header does not tell the columns. Null if it does, or if there is none.</summary>
    private readonly string? headerFault;

    /// <param name="rows">The first rows of the file.</param>
    public EdgeLayout(char separator, List<Row> rows, GraphFileOptions options)
    {
        Separator = separator;
        Header = HeaderRow.Find(rows, separator, options);
        Sample = rows.FindAll(IsEdge);
        first = Header ?? rows.FirstOrDefault(new Row(1, ["", ""]));
        width = Header?.Fields.Length ?? WithoutNotes(first.Fields).Length;
        areColumnsGiven = options.Columns is not null;
        Columns = (0, 1);
        if (options.Columns is var (follower, followee))
        {
            Columns = (FindColumn(follower), FindColumn(followee));
            if (Math.Min(Columns.Follower, Columns.Followee) < 0 || Columns.Follower == Columns.Followee)
            {
                headerFault =
                    $"line {first.Line} lacks one of the columns '{follower}' and '{followee}', or they are the same";
            }
        }
        else if (Header is { Fields: var titles })
        {
            if (HeaderRow.FindColumns(titles) is { } named) Columns = named;
            else headerFault = FindFaultOfTitles(titles);
        }

        var above = rows.TakeWhile(row => row.Line < first.Line);
        if (above.Any(row => row.Fields.Length == width && IsInSample(row.Fields[0])))
        {
            headerFault =
                $"line {first.Line} looks like a header, but edges stand above it: remove the line, or add --no-header";
        }

        // R numbers the rows, and gives that column no title.
        if (Header is not null && !areColumnsGiven && Sample is [{ Fields: ["1", .. var rest] }, ..] && rest.Length == width
            && Sample.Index().All(row => row.Item.Fields[0] == $"{row.Index + 1}"))
        {
            Columns = (Columns.Follower + 1, Columns.Followee + 1);
            width++;
        }
    }

    public char Separator { get; }

    public Row? Header { get; }

    /// <summary>The first rows that should be edges.</summary>
    public List<Row> Sample { get; }

    /// <summary>The indexes of the two columns, from 0.</summary>
    public (int Follower, int Followee) Columns { get; }

    /// <summary>The separator in words.</summary>
    public string SeparatorName => Separator switch
    {
        RowReader.Blank => "spaces",
        '\t' => "tabs",
        ',' => "commas",
        ';' => "semicolons",
        _ => $"'{Separator}'",
    };

    /// <summary>Describes the layout for people.</summary>
    public override string ToString()
    {
        var header = Header is { } row ? $", under a header on line {row.Line}" : "";
        return $"{width} columns between {SeparatorName}{header}; "
            + $"column {Columns.Follower + 1} follows column {Columns.Followee + 1}";
    }

    /// <summary>False for the header, its repetitions in joined files, and what stands above it.</summary>
    public bool IsEdge(Row row) =>
        Header is not { } header || (row.Line > header.Line && !row.Fields.SequenceEqual(header.Fields));

    /// <summary>The names of a row without a fault.</summary>
    public (string Follower, string Followee) GetNames(Row row) =>
        (row.Fields[Columns.Follower], row.Fields[Columns.Followee]);

    /// <summary>Says why a row is no edge in this layout, or returns null.</summary>
    public string? FindFault(Row row)
    {
        if (headerFault is not null) return headerFault;
        var fields = Header is null && !areColumnsGiven ? WithoutNotes(row.Fields) : row.Fields;
        if (fields.Length <= Math.Max(Columns.Follower, Columns.Followee))
        {
            return $"line {row.Line} has only {Count(fields.Length)} between {SeparatorName}, but an edge is two names";
        }

        var (follower, followee) = GetNames(row);
        if (follower.Length == 0 || followee.Length == 0)
        {
            return $"line {row.Line} has an empty name{(row == first ? $": if it has other columns, {NameColumns}" : "")}";
        }

        if (Separator == RowReader.Blank && (follower[^1] is ',' or ';' || followee[0] is ',' or ';'))
        {
            return $"line {row.Line} has a comma or a semicolon between its names, where other lines have only spaces";
        }

        if (Header is null && Separator != RowReader.Blank && (IsUnclosed(follower) || IsUnclosed(followee)))
        {
            return $"line {row.Line} has {SeparatorName} within brackets: put quotes around each name";
        }

        if (fields.Length > 2 && followee is "->" or "--" or "-" or "=>" or "→")
        {
            return $"line {row.Line} has '{followee}' between its names: add --columns 1,3";
        }

        if (Header is null && Separator != RowReader.Blank && followee.Contains(" # ", StringComparison.Ordinal))
        {
            return $"line {row.Line} has a '#' that may begin a comment: put it on a line of its own, or add a header";
        }

        return FindWidthFault(row.Line, fields);
    }

    /// <summary>Drops the attributes that networkx appends, a comment at the end, and empty cells.</summary>
    private static string[] WithoutNotes(string[] fields)
    {
        if (fields.Length <= 2) return fields;
        var end = Array.FindIndex(fields, 2, field => field is ['{' or '#', ..]) is var note and >= 0
            ? note
            : fields.Length;
        while (end > 2 && fields[end - 1].Length == 0) end--;
        return fields[..end];
    }

    /// <summary>networkx writes a tuple or a dictionary with its commas, and without quotes.</summary>
    private static bool IsUnclosed(string name) =>
        (name[0] == '(' && !name.Contains(')', StringComparison.Ordinal)) || name.Contains(" {'", StringComparison.Ordinal);

    private static string Count(int columns) => columns == 1 ? "1 column" : $"{columns} columns";

    /// <summary>A row of another width has a separator within a name, or lists all the followees of one person.</summary>
    private string? FindWidthFault(int line, string[] fields)
    {
        if (!IsOfWidth(fields))
        {
            return $"line {line} has {Count(fields.Length)} between {SeparatorName}, but line {first.Line} has {width}: "
                + "put quotes around a name that has the separator, and write one edge a line";
        }

        if (Header is null && !areColumnsGiven && fields.Skip(2).FirstOrDefault(IsWord) is { } word)
        {
            return $"line {line} has '{word}' after two names, which may be a third: if it is not, {NameColumns}";
        }

        return null;

        static bool IsWord(string field) => field.Length > 0 && !HeaderRow.IsNumeric(field);
    }

    private bool IsOfWidth(string[] fields)
    {
        if (fields.Length == width || (areColumnsGiven && Header is null)) return true;
        if (Separator == RowReader.Blank) return false;
        if (Header is not null) return fields.Skip(width).All(field => field.Length == 0);

        // A spreadsheet writes every cell of a row, also that of a missing weight.
        return first.Fields.Length > 2
            && (fields.Length, width) is (2, 3) or (3, 2)
            && Sample.Take(10).All(HasCellsOfFirst);

        bool HasCellsOfFirst(Row row) => row.Fields.Length == first.Fields.Length;
    }

    private string? FindFaultOfTitles(string[] titles)
    {
        if (HeaderRow.IsOfNodes(titles)) return $"line {first.Line} begins a table of people: export that of the edges";
        return HeaderRow.BeginsWithPeople(titles) ? null : $"line {first.Line} is a header with unknown titles: {NameColumns}";
    }

    private bool IsInSample(string name) => name.Length > 0 && Sample.Exists(row => row.Fields.Contains(name));

    private int FindColumn(string name) =>
        int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number - 1
        : Array.FindIndex(Header?.Fields ?? [], title => title.Equals(name, StringComparison.OrdinalIgnoreCase));
}
