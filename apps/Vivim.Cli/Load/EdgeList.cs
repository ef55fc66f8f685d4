using System.Text.RegularExpressions;

namespace Vivim.Cli.Load;

/// <summary>Reads a table of edges. Its first rows decide the layout, and every row must then fit that.</summary>
internal static partial class EdgeList
{
    private const string ChooseSeparator = "choose with --separator tab, comma, semicolon or space";

    /// <summary>Of separators that fit equally, the earlier wins: a name has a comma more often than a tab.</summary>
    private static readonly char[] Separators = ['\t', ';', ',', '|', RowReader.Blank];

    /// <summary>How SNAP, KONECT and Gephi say that edges have no direction.</summary>
    [GeneratedRegex(
        @"^#\s*Undirected\b|\A%\s*sym\b|[,;\t]""?(Undirected|Mutual)\b",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex Undirected { get; }

    [GeneratedRegex(@"\A%\s*bip\b", RegexOptions.None, 1_000)]
    private static partial Regex Bipartite { get; }

    /// <summary>The first two lines of networkx's adjacency lists.</summary>
    [GeneratedRegex(@"\A#.*\n# GMT ", RegexOptions.None, 1_000)]
    private static partial Regex AdjacencyList { get; }

    /// <returns>A description of the layout.</returns>
    /// <exception cref="InvalidDataException">A row is no edge, or the layout is ambiguous.</exception>
    public static string Read(BoundedReader text, GraphFileOptions options, GraphBuilder graph)
    {
        if (Bipartite.IsMatch(text.Sample))
        {
            throw new InvalidDataException(
                "line 1 says that it is bipartite, so a number means somebody else in each column");
        }

        if (AdjacencyList.IsMatch(text.Sample)) return ReadAdjacencyList(text, options.Separator ?? RowReader.Blank, graph);
        if (Undirected.IsMatch(text.Sample)) graph.NoteUndirected();

        var layout = ChooseLayout(text.Sample, options);
        foreach (var row in RowReader.Read(text, layout.Separator))
        {
            if (row.Line < layout.Header?.Line) graph.Note($"Line {row.Line} stands above the header, and is left out.");
            if (!layout.IsEdge(row)) continue;
            if (layout.FindFault(row) is { } fault) throw new InvalidDataException(fault);
            var (follower, followee) = layout.GetNames(row);
            graph.Add(follower, followee, row.Line);
        }

        if (layout.Header is null && options.HasHeader is null) RequireNoHiddenHeader(layout, graph);
        if (options.Columns is null) NoteGuessedColumns(layout, options, graph);
        return layout.ToString();
    }

    private static string ReadAdjacencyList(BoundedReader text, char separator, GraphBuilder graph)
    {
        foreach (var (line, fields) in RowReader.Read(text, separator))
        {
            if (Array.Exists(fields, field => field.StartsWith('{')))
            {
                throw new InvalidDataException(
                    $"line {line} belongs to a multiline adjacency list: use write_edgelist instead");
            }

            if (fields[0] is ['(', .., ','])
            {
                throw new InvalidDataException($"line {line} has spaces within brackets: give the nodes plain names");
            }

            foreach (var followee in fields.Skip(1)) graph.Add(fields[0], followee, line);
        }

        return "an adjacency list; the first name of a line follows the others";
    }

    private static EdgeLayout ChooseLayout(string sample, GraphFileOptions options)
    {
        if ((options.Separator ?? FindNamedSeparator(sample)) is { } given)
        {
            return new EdgeLayout(given, ReadSample(sample, given), options);
        }

        var layouts = Array.ConvertAll(
            Separators, separator => new EdgeLayout(separator, ReadSample(sample, separator), options));
        // Where no layout fits, the first that splits the rows gives the most useful message.
        var best = layouts.MaxBy(layout => (Score(layout), SplitsMostRows(layout)))!;
        var blank = layouts[^1];
        if (best.Header is null && best.Sample.TrueForAll(row => row.Fields.Length < 2)) return blank;
        if (Score(best) == 0 && sample.Contains(" {'", StringComparison.Ordinal)) return blank;
        if (best != blank && (best.Header is not null || Score(best) > Score(blank) || Score(best) == 0)) return best;

        RequireOnlyBlanks(best, layouts, isKonect: sample.StartsWith('%'));
        return blank;
    }

    /// <summary>
    /// Spaces fit as well as any separator. They win, unless another one gives other names that are as likely.
    /// </summary>
    /// <param name="isKonect">Such a file mixes tabs and spaces.</param>
    private static void RequireOnlyBlanks(EdgeLayout best, EdgeLayout[] layouts, bool isKonect)
    {
        var blank = layouts[^1];
        var edges = ListSampleEdges(blank);
        var rival = best.Separator == '\t' && !isKonect && !ListSampleEdges(best).SequenceEqual(edges)
            ? best
            : Array.Find(
                layouts[1..^1], layout => edges.Count > 0 && edges.TrueForAll(edge => Has(edge, layout.Separator)));
        if (rival is null) return;
        throw new InvalidDataException(
            $"line {blank.Sample[0].Line} can be split at {rival.SeparatorName} or at spaces: {ChooseSeparator}");

        static bool Has((string Follower, string Followee) edge, char separator) =>
            (edge.Follower + edge.Followee).Contains(separator, StringComparison.Ordinal);
    }

    private static List<(string Follower, string Followee)> ListSampleEdges(EdgeLayout layout) =>
        [.. layout.Sample.Where(row => layout.FindFault(row) is null).Select(layout.GetNames)];

    private static char? FindNamedSeparator(string sample)
    {
        if (!sample.StartsWith(RowReader.SeparatorLine, StringComparison.Ordinal)) return null;
        var named = sample.ElementAtOrDefault(RowReader.SeparatorLine.Length);
        return Separators.Contains(named) ? named : null;
    }

    private static int Score(EdgeLayout layout) =>
        layout.Sample.Count(row => layout.FindFault(row) is null) + (layout.Header is { Fields.Length: > 1 } ? 1 : 0);

    private static bool SplitsMostRows(EdgeLayout layout) =>
        layout.Sample.Count(row => row.Fields.Length > 1) > layout.Sample.Count / 2;

    private static List<Row> ReadSample(string sample, char separator)
    {
        var rows = new List<Row>();
        using var text = new BoundedReader(new StringReader(sample));
        try
        {
            foreach (var row in RowReader.Read(text, separator)) rows.Add(row);
        }
        catch (InvalidDataException)
        {
            // The rows before the fault still count. If this separator wins, the whole read reports the fault.
        }

        return rows;
    }

    private static void NoteGuessedColumns(EdgeLayout layout, GraphFileOptions options, GraphBuilder graph)
    {
        if (layout.Header is { } header && options.HasHeader is null && HeaderRow.FindColumns(header.Fields) is null)
        {
            graph.Note($"Line {header.Line} counts as a header. If it is an edge, add --no-header.");
        }

        var isNumbered = layout is { Header: null, Sample: [{ Fields.Length: > 2 }, _, _, ..] }
            && layout.Sample.Index().All(row => row.Item.Fields[0] == $"{row.Index}");
        if (isNumbered) graph.Note("Column 1 counts as the follower. If it only numbers the rows, add --columns 2,3.");
    }

    /// <summary>A header with unknown titles looks like two people who know nobody else.</summary>
    private static void RequireNoHiddenHeader(EdgeLayout layout, GraphBuilder graph)
    {
        if (layout.Sample is not [var row, _, _, ..] || !graph.IsOnlyFirstEdgeIsolated()) return;
        var (follower, followee) = layout.GetNames(row);
        if (HeaderRow.IsNumeric(follower) || HeaderRow.IsNumeric(followee)) return;

        var doubt = $"{row.Line} may be a header, since '{follower}' and '{followee}' occur nowhere else";
        if (layout.Separator != RowReader.Blank)
        {
            throw new InvalidDataException($"line {doubt}: add --header or --no-header");
        }

        graph.Note($"Line {doubt}. It counts as an edge, unless you add --header.");
    }
}
