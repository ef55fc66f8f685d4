using System.Globalization;
using System.Text.RegularExpressions;
using Vivim.Cli.Output;
using Vivim.Protocol.Input;

namespace Vivim.Cli.Load;

/// <summary>Collects the edges of a file in their order, and validates the names.</summary>
/// <param name="isMutual">Whether each edge is two follows.</param>
internal sealed partial class GraphBuilder(bool isMutual)
{
    private readonly Dictionary<string, int> numbers = new(StringComparer.Ordinal);
    private readonly List<string> people = [];
    private readonly List<List<int>> follows = [];
    private readonly List<int> degrees = [];
    private readonly List<string> notes = [];
    private int edges;
    private int selfLoops;
    private int firstSelfLoopLine;

    /// <summary>What a spreadsheet makes of a long id, or of a broken formula.</summary>
    [GeneratedRegex(@"^(\d[.,]\d{1,5}E\+\d\d|#(N/A|REF!|NAME\?|VALUE!))$", RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex LostBySpreadsheet { get; }

    /// <exception cref="InvalidDataException">A name is invalid, or there are too many edges.</exception>
    public void Add(string follower, string followee, int line)
    {
        if (UnicodeText.Compose(follower) == UnicodeText.Compose(followee))
        {
            Validate(follower, line);
            if (selfLoops++ == 0) firstSelfLoopLine = line;
            return;
        }

        edges += isMutual ? 2 : 1;
        if (edges > GraphFile.MaxEdges)
        {
            throw new InvalidDataException(
                $"line {line}: there are more than {GraphFile.MaxEdges} edges; load them in parts");
        }

        var from = Register(follower, line);
        var to = Register(followee, line);
        follows[from].Add(to);
        if (isMutual) follows[to].Add(from);
    }

    /// <summary>Adds a sentence for the user.</summary>
    public void Note(string sentence) => notes.Add(sentence);

    /// <summary>Tells the user that the file's edges have no direction, unless each is mutual already.</summary>
    public void NoteUndirected()
    {
        const string Sentence = "The file has undirected edges, but each counts as one follow. Add --mutual for both directions.";
        if (!isMutual && !notes.Contains(Sentence)) Note(Sentence);
    }

    /// <summary>Whether the two people of the first edge are in no other, while every other edge touches another.</summary>
    public bool IsOnlyFirstEdgeIsolated() => degrees is [1, 1, ..] && !Enumerable.Range(2, people.Count - 2).Any(
        person => degrees[person] == 1 && follows[person] is [var other] && degrees[other] == 1);

    /// <exception cref="InvalidDataException">There is no edge.</exception>
    public ParsedGraph Build(string format)
    {
        if (people.Count == 0) throw new InvalidDataException("there is no edge in it: each line is 'a b', a follows b");
        if (selfLoops > 0)
        {
            Note($"Edges from a person to themselves are left out: {selfLoops}, first on line {firstSelfLoopLine}.");
        }

        NoteSimilarNames();

        var lists = isMutual ? follows.ConvertAll(list => list.Distinct().ToList()) : follows;
        var repeated = lists.Sum(list => list.Count - list.Distinct().Count());
        if (repeated > 0) Note($"Edges that repeat an earlier one will count as rejected: {repeated}.");
        return new ParsedGraph(new FollowGraph(people, lists), format, notes);
    }

    private static void Validate(string name, int line)
    {
        var fault = name switch
        {
            _ when name.Contains('\0', StringComparison.Ordinal) => StrictText.ZeroCause,
            // Different names would become one.
            _ when name.Contains('\uFFFD', StringComparison.Ordinal) => "has a name with a damaged character: correct it",
            { Length: > GraphFile.MaxNameLength } => $"has a name of more than {GraphFile.MaxNameLength} characters",
            _ when name.AsSpan().ContainsAny('\r', '\n') => "has a line break within a name, or a quote too many",
            _ when LostBySpreadsheet.IsMatch(name) =>
                $"has '{name}', where a spreadsheet has lost the name: format the column as text, and fill it again",
            _ => null,
        };
        if (fault is not null) throw new InvalidDataException($"line {line} {fault}");
    }

    private static string Simplify(string name) =>
        name.AsSpan().ContainsAny('.', 'e', 'E')
            && decimal.TryParse(name, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number.ToString("0.##########", CultureInfo.InvariantCulture)
            : string.Join(' ', UnicodeText.FoldCase(name).TrimEnd('.').Split(default(char[]), StringSplitOptions.RemoveEmptyEntries));

    /// <summary>
    /// Names are exact, as they are for every graph program.
    /// But a slip in one of them is more likely than two such people.
    /// </summary>
    private void NoteSimilarNames()
    {
        var bySimplified = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var name in numbers.Keys)
        {
            var simplified = Simplify(name);
            if (simplified == name || (!numbers.ContainsKey(simplified) && bySimplified.TryAdd(simplified, name))) continue;
            var other = bySimplified.GetValueOrDefault(simplified, simplified);
            Note($"Some names differ only in their spelling, such as '{other}' and '{name}'. Each counts as a person.");
            return;
        }
    }

    private int Register(string name, int line)
    {
        var composed = UnicodeText.Compose(name);
        if (!numbers.TryGetValue(composed, out var number))
        {
            Validate(name, line);
            number = people.Count;
            numbers.Add(composed, number);
            people.Add(name);
            follows.Add([]);
            degrees.Add(0);
        }

        degrees[number]++;
        return number;
    }
}
