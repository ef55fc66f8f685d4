using System.Text.RegularExpressions;

namespace Vivim.Cli.Load;

/// <summary>Recognizes the titles that programs give to the columns of an edge list.</summary>
internal static partial class HeaderRow
{
    /// <summary>A title, a date and other notes may stand above the header.</summary>
    private const int MaxRowsAbove = 10;

    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;
    private const string Suffix = "([ _.-].*|(node|user)?(id|name)?)$";

    [GeneratedRegex("^(source|src|from|follower|sender|ego|origin|quelle|von)" + Suffix, Options, 1_000)]
    private static partial Regex Follower { get; }

    [GeneratedRegex(
        "^(target|dst|dest|destination|to|follow(ee|ed|ing|s)|receiver|recipient|alter|ziel|nach)" + Suffix, Options, 1_000)]
    private static partial Regex Followee { get; }

    [GeneratedRegex("^(user|person|account|node|vertex|name|column|col|id)" + "[ _.-]?(id|name)?[ _.-]?[12ab]?$", Options, 1_000)]
    private static partial Regex Anybody { get; }

    [GeneratedRegex("^(id|index|no|nr|row|edge([ _]?id)?|)$", Options, 1_000)]
    private static partial Regex RowNumber { get; }

    /// <summary>Finds the header among the first rows. Returns null if there is none.</summary>
    public static Row? Find(List<Row> rows, GraphFileOptions options)
    {
        if (options.HasHeader == false || rows.Count == 0) return null;
        foreach (var row in rows.Take(MaxRowsAbove + 1))
        {
            if (options.Columns is var (follower, followee) && HasTitle(row, follower) && HasTitle(row, followee))
            {
                return row;
            }

            if (FindColumns(row.Fields) is var (first, second) && !IsEdgeOf(rows, row, first, second)) return row;
        }

        return options.HasHeader == true || StandsAboveNumbers(rows) ? rows[0] : null;
    }

    /// <summary>Returns the follower's column and the followee's, or null if the titles do not tell.</summary>
    public static (int Follower, int Followee)? FindColumns(string[] titles)
    {
        var follower = Array.FindIndex(titles, Follower.IsMatch);
        var followee = Array.FindIndex(titles, Followee.IsMatch);
        // As in "user_id, follower_id".
        var anybody = Array.FindIndex(titles, title => Anybody.IsMatch(title) && !RowNumber.IsMatch(title));
        if (follower < 0 && followee >= 0) follower = anybody;
        else if (followee < 0 && follower >= 0) followee = anybody;
        return follower >= 0 && followee >= 0 ? (follower, followee) : null;
    }

    /// <summary>Whether a word could as well be a column's title as a person's name.</summary>
    public static bool MayBeTitle(string word) => Anybody.IsMatch(word) || Follower.IsMatch(word) || Followee.IsMatch(word);

    /// <summary>Whether a column with this title may only number the rows.</summary>
    public static bool MayNumberRows(string title) => RowNumber.IsMatch(title);

    /// <summary>Whether a field is a number, a date or a time.</summary>
    public static bool IsNumeric(string field) => field.TrimStart('-', '+', '.') is [>= '0' and <= '9', ..];

    private static bool HasTitle(Row row, string title) =>
        !IsNumeric(title) && row.Fields.Contains(title, StringComparer.OrdinalIgnoreCase);

    /// <summary>A network may well have a node that is called "source".</summary>
    private static bool IsEdgeOf(List<Row> rows, Row candidate, int first, int second) => rows.Exists(
        row => !row.Fields.SequenceEqual(candidate.Fields)
            && row.Fields.Take(2).Any(name => name == candidate.Fields[first] || name == candidate.Fields[second]));

    /// <summary>
    /// Whether the first row has words in two columns where all others have numbers, or has one above the weights.
    /// </summary>
    private static bool StandsAboveNumbers(List<Row> rows)
    {
        if (rows.Count < 3 || rows[1].Fields.Length != rows[0].Fields.Length) return false;
        var titled = Enumerable.Range(0, rows[0].Fields.Length).Where(column =>
            rows[0].Fields[column] is [_, ..] title && !IsNumeric(title) && title[0] is not ('#' or '{')
            && rows.Skip(1).All(row => IsNumeric(row.Fields.ElementAtOrDefault(column) ?? ""))).ToList();
        return titled.Count >= 2 || titled.Exists(column => column >= 2);
    }
}
