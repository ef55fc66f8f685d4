using System.Text.RegularExpressions;

namespace Vivim.Cli.Load;

/// <summary>Recognizes the titles that programs give to the columns of an edge list.</summary>
internal static partial class HeaderRow
{
    /// <summary>A title, a date and other notes may stand above the header.</summary>
    private const int MaxRowsAbove = 10;

    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;
    private const string Suffix = "(?<suffix>([ _.-]?(node|user|person|account))?([ _.-]?(id|name))?)";

    [GeneratedRegex($"^((source|src|from|follower|sender|ego|quelle|von){Suffix}|source(?<suffix>_.+))$", Options, 1_000)]
    private static partial Regex Follower { get; }

    [GeneratedRegex(
        $"^((target|dst|dest|destination|to|follow(ee|ed|ing|s)|receiver|recipient|alter|ziel|nach){Suffix}"
        + "|target(?<suffix>_.+))$",
        Options,
        1_000)]
    private static partial Regex Followee { get; }

    [GeneratedRegex(
        "^(user|person|account|friend|node|vertex|name|column|col|id)[ _.-]?(id|name)?[ _.-]?[12ab]?$", Options, 1_000)]
    private static partial Regex Anybody { get; }

    [GeneratedRegex("^(id|index|no|nr|row|edge([ _]?id)?|)$", Options, 1_000)]
    private static partial Regex RowNumber { get; }

    [GeneratedRegex(@"^[-+.]*\d[-+.,:/ \dTZ]*([eE][-+]?\d+)?$", RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex Numeric { get; }

    /// <summary>Finds the header among the first rows. Returns null if there is none.</summary>
    public static Row? Find(List<Row> rows, char separator, GraphFileOptions options)
    {
        if (options.HasHeader == false || rows.Count == 0) return null;
        foreach (var row in rows.Take(MaxRowsAbove + 1))
        {
            if (options.Columns is var (one, other) && HasTitle(row, one) && HasTitle(row, other)) return row;
            if (FindColumns(row.Fields) is null) continue;
            // Between blanks, the plain list of pairs is the usual form, and its people may have any names.
            if (separator is not (RowReader.Blank or '\t') || !MayBeEdge(rows, row)) return row;
        }

        var isGeneric = separator != RowReader.Blank && HasGenericTitles(rows);
        return options.HasHeader == true || isGeneric || StandsAboveNumbers(rows) ? rows[0] : null;
    }

    /// <summary>Returns the follower's column and the followee's, or null if the titles do not tell.</summary>
    public static (int Follower, int Followee)? FindColumns(string[] titles)
    {
        var followers = ListMatches(titles, Follower);
        var followees = ListMatches(titles, Followee);
        // A table may give both people by name and by id. Only ids are sure to be unique.
        var pairs = followers
            .Join(followees, one => one.Suffix, other => other.Suffix, (one, other) => (one, other))
            .OrderByDescending(pair => pair.one.Suffix is "" or [.., 'i', 'd'])
            .Select(pair => (pair.one.Column, pair.other.Column));
        if (pairs.ToList() is [var pair, ..]) return pair;
        if (followers is [var follower] && followees is [var followee]) return (follower.Column, followee.Column);

        // As in "user_id, follower_id".
        var others = ListMatches(titles, Anybody).FindAll(one => !RowNumber.IsMatch(titles[one.Column]));
        if (others is not [var user] || followers.Concat(followees).ToList() is not [var named]) return null;
        if (!titles[named.Column].StartsWith("follow", StringComparison.OrdinalIgnoreCase)) return null;
        return followers.Count > 0 ? (named.Column, user.Column) : (user.Column, named.Column);
    }

    /// <summary>Whether the first two columns are the people, under titles that do not tell who follows.</summary>
    public static bool BeginsWithPeople(string[] titles) => titles.Length <= 2
        || (!RowNumber.IsMatch(titles[0]) && (titles.Take(2).All(IsPersonTitle) || !titles.Skip(2).Any(IsPersonTitle)));

    /// <summary>Whether the titles are those of a table of people, which Gephi exports beside that of the edges.</summary>
    public static bool IsOfNodes(string[] titles) =>
        titles is [var id, var label, ..] && $"{id},{label}".ToLowerInvariant() is "id,label" or "id,name";

    /// <summary>Whether a field is a number, a date or a time.</summary>
    public static bool IsNumeric(string field) => Numeric.IsMatch(field);

    private static bool IsPersonTitle(string word) => Anybody.IsMatch(word) || Follower.IsMatch(word) || Followee.IsMatch(word);

    private static List<(int Column, string Suffix)> ListMatches(string[] titles, Regex role) =>
    [
        .. from title in titles.Index()
           let match = role.Match(title.Item)
           where match.Success
           select (title.Index, match.Groups["suffix"].Value.ToLowerInvariant()),
    ];

    private static bool HasTitle(Row row, string title) =>
        !IsNumeric(title) && row.Fields.Contains(title, StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether rows of its width stand above a row, or other rows have its words as names.</summary>
    private static bool MayBeEdge(List<Row> rows, Row candidate) => rows.Exists(row =>
        (row.Line < candidate.Line && row.Fields.Count(field => field.Length > 0) == candidate.Fields.Length)
        || (!row.Fields.SequenceEqual(candidate.Fields) && row.Fields.Take(2).Intersect(candidate.Fields).Any()));

    /// <summary>Titles such as "Column1" and "user", or the numbers of pandas, above rows that look otherwise.</summary>
    private static bool HasGenericTitles(List<Row> rows)
    {
        if (rows is not [{ Fields: var titles }, { Fields: var next }, ..]) return false;
        if (titles is ["0", "1", ..]) return !rows.Skip(1).Any(row => row.Fields.Take(2).Any(IsNumeric));
        if (IsOfNodes(titles)) return true;
        var looksAlike = titles.Zip(next).Any(pair => WithoutDigits(pair.First) == WithoutDigits(pair.Second));
        return titles.Count(IsPersonTitle) >= 2 && !looksAlike && !MayBeEdge(rows, rows[0]);

        static string WithoutDigits(string word) => string.Concat(word.Where(c => !char.IsAsciiDigit(c)));
    }

    /// <summary>Whether the first row has words above two columns of numbers, or above the weights.</summary>
    private static bool StandsAboveNumbers(List<Row> rows)
    {
        if (rows.Count < 3 || rows[1].Fields.Length != rows[0].Fields.Length) return false;
        var titled = Enumerable.Range(0, rows[0].Fields.Length).Where(column =>
            rows[0].Fields[column] is [not ('#' or '{'), ..] title
            && !IsNumeric(title)
            && rows.Skip(1).All(row => IsNumeric(row.Fields.ElementAtOrDefault(column) ?? ""))).ToList();
        return titled.Count >= 2 || titled.Exists(column => column >= 2);
    }
}
