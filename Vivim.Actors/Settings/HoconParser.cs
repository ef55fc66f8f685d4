using System.Globalization;
using System.Text;
using Vivim.Protocol.Input;

namespace Vivim.Actors.Settings;

/// <summary>A piece of a value: a text, or the name in <c>${name}</c> or <c>${?name}</c>.</summary>
internal readonly record struct HoconPart(string Text, bool IsReference = false, bool IsOptional = false);

/// <summary>One <c>key = value</c>, with the key's whole path.</summary>
/// <param name="Parts">The items of a list have commas between them.</param>
internal sealed record HoconAssignment(string Key, int Line, IReadOnlyList<HoconPart> Parts, bool IsList, bool IsAppend);

/// <summary>
/// Reads HOCON as a flat list of assignments. Akka.NET's parser names no line, accepts unmatched braces, and loops on
/// <c>${?NAME}</c>. Beyond HOCON, this one takes typographic quotes, and addresses and paths without quotes.
/// </summary>
internal sealed class HoconParser
{
    /// <summary>The longest chain of references.</summary>
    public const int MaxReferenceDepth = 100;

    private const string ItemSeparator = ", ";
    private const char End = '\0';
    private const int MaxDepth = 32;
    private const int MaxAssignments = 20_000;
    private const string OpeningQuotes = "\"“„”";
    private const string TypographicEnds = "\"“”";

    private readonly string text;
    private readonly List<HoconAssignment> assignments = [];
    private readonly HashSet<string> sections = [];

    /// <summary>The references that have braces after them, and so must name a section.</summary>
    private readonly HashSet<HoconAssignment> extended = [];

    private int position;
    private int line = 1;

    /// <summary>Where the first quoted text with a line break began. That is the likely cause of a later error.</summary>
    private int? lineOfLongQuote;

    private HoconParser(string text) => this.text = PastedText.NormalizeLines(text);

    /// <summary>The assignments, in the order of the text.</summary>
    public IReadOnlyList<HoconAssignment> Assignments => assignments;

    /// <summary>The keys that have braces after them, even empty ones.</summary>
    public IReadOnlySet<string> Sections => sections;

    private char Next => position < text.Length ? text[position] : End;

    /// <summary>In an address, two slashes follow a colon.</summary>
    private bool IsAtComment => Next == '#' || (IsAt("//") && (position == 0 || text[position - 1] != ':'));

    /// <exception cref="FormatException">The text is no HOCON. The message begins with the line.</exception>
    public static HoconParser Parse(string text)
    {
        var parser = new HoconParser(text);
        parser.SkipBlank();
        if (parser.Next == '{') parser.ReadSection("", depth: 0);
        else parser.ReadFields("", depth: 0);
        parser.SkipBlank();
        if (parser.Next != End) throw parser.Fail($"has a surplus '{parser.Next}'");
        parser.CopySections();
        return parser;
    }

    private static bool IsBelow(string key, string section) =>
        key.Length > section.Length && key[section.Length] == '.' && key.StartsWith(section, StringComparison.Ordinal);

    /// <summary>Gives an assignment another key. A reference to its own earlier value moves with it.</summary>
    private static HoconAssignment Move(HoconAssignment one, string key)
    {
        var parts = one.Parts.Select(part => IsOwn(part) ? part with { Text = key } : part);
        return one with { Key = key, Parts = one.Parts.Any(IsOwn) ? [.. parts] : one.Parts };

        bool IsOwn(HoconPart part) => part.IsReference && part.Text == one.Key;
    }

    /// <summary>Copies sections once the whole text is read, because a reference means the final value.</summary>
    private void CopySections()
    {
        var pending = assignments.FindAll(one => one.Parts is [{ IsReference: true }]);
        while (pending.Count > 0) CopySection(pending[0], pending, depth: 0);
    }

    /// <summary>Replaces a reference to a section with its assignments. The copy's later keys still win.</summary>
    private void CopySection(HoconAssignment reference, List<HoconAssignment> pending, int depth)
    {
        if (depth > MaxReferenceDepth) throw Fail("has too long a chain of references", reference.Line);
        pending.Remove(reference);
        var original = reference.Parts[0].Text;
        while (pending.Find(MayAddToOriginal) is { } earlier) CopySection(earlier, pending, depth + 1);

        var copied = assignments.FindAll(one => IsBelow(one.Key, original) && one != reference);
        if (copied.Count == 0 && !sections.Contains(original))
        {
            if (extended.Contains(reference)) throw Fail($"extends {original}, which is no section", reference.Line);
            return;
        }

        var place = assignments.IndexOf(reference);
        assignments.RemoveAt(place);
        if (original == reference.Key) return;
        RequireRoom(copied.Count, reference.Line);
        assignments.InsertRange(place, copied.ConvertAll(one => Move(one, reference.Key + one.Key[original.Length..])));

        bool MayAddToOriginal(HoconAssignment one) =>
            one.Key == original || IsBelow(one.Key, original) || IsBelow(original, one.Key);
    }

    private void ReadSection(string prefix, int depth)
    {
        if (depth > MaxDepth) throw Fail("is nested too deeply");
        var opened = line;
        Take();
        ReadFields(prefix, depth + 1);
        if (Next == End) throw Fail("has a '{' that is never closed, so the file is cut short or lacks a '}'", opened);
        Take();
    }

    private void ReadFields(string prefix, int depth)
    {
        for (var isAfterComma = SkipBlank(); Next is not ('}' or End); isAfterComma = SkipBlank())
        {
            var start = line;
            var key = ReadKey();
            SkipBlank(skipsCommas: false);
            var isAppend = TryTake("+=");
            if (key.Length > 0 && (isAppend || TryTake("=") || TryTake(":") || Next == '{'))
            {
                ReadValue(prefix + key, start, isAppend, depth);
                continue;
            }

            if (key.StartsWith("include", StringComparison.Ordinal))
            {
                var file = key["include".Length..].Trim();
                throw Fail($"includes {file}, but the node reads one file only: copy those settings into it", start);
            }

            throw Fail(
                isAfterComma ? "has a comma in a value: write a list as [a, b], a text in quotes, and a number without commas"
                : Next == End ? "ends without a value, so the file is cut short"
                : "is no setting: write key = value, and begin a comment with #",
                start);
        }
    }

    private string ReadKey()
    {
        var key = new StringBuilder();
        while (Next is not (End or '\n' or '=' or ':' or '{' or '}' or ',') && !IsAt("+=") && !IsAtComment)
        {
            if (OpeningQuotes.Contains(Next)) key.Append(ReadQuoted());
            else key.Append(Take());
        }

        return PastedText.Trim(key.ToString());
    }

    private void ReadValue(string key, int start, bool isAppend, int depth)
    {
        SkipBlank(skipsCommas: false);
        var isOnLaterLine = line > start;
        var parts = ReadParts();
        if (Next == '[' && parts.TrueForAll(part => part.IsReference || part.Text.Trim().Length == 0))
        {
            Add(new HoconAssignment(key, start, ReadLists(parts), IsList: true, isAppend));
            return;
        }

        if (Next == '=' || (parts.Count == 0 && Next == End && isOnLaterLine))
        {
            throw Fail(
                isOnLaterLine ? "has no value: write \"\" for an empty one"
                : "has a second '=': put the value in quotes, or each setting on a line of its own",
                start);
        }

        var assignment = new HoconAssignment(key, start, parts, IsList: isAppend, isAppend);
        if (Next != '{')
        {
            Add(assignment);
            return;
        }

        if (parts.Count > 0)
        {
            if (parts is not [{ IsReference: true }]) throw Fail("has a '{' in a value: put the value in quotes");
            Add(assignment);
            extended.Add(assignment);
        }

        sections.Add(key);
        ReadSection($"{key}.", depth);
    }

    /// <summary>Joins the lists and the references to lists that follow each other on a line.</summary>
    private List<HoconPart> ReadLists(List<HoconPart> before)
    {
        var lists = before.Where(part => part.IsReference).Select(part => new List<HoconPart> { part }).ToList();
        while (Next == '[')
        {
            lists.Add(ReadList());
            var after = ReadParts();
            if (after.Exists(part => !part.IsReference && part.Text.Trim().Length > 0)) throw Fail("has a text after a list");
            lists.AddRange(after.Where(part => part.IsReference).Select(part => new List<HoconPart> { part }));
        }

        return [.. lists.Where(list => list.Count > 0).SelectMany(list => list.Prepend(new(ItemSeparator))).Skip(1)];
    }

    private List<HoconPart> ReadList()
    {
        var opened = line;
        var parts = new List<HoconPart>();
        Take();
        for (SkipBlank(); !TryTake("]"); SkipBlank())
        {
            if (parts.Count > 0) parts.Add(new(ItemSeparator));
            parts.AddRange(ReadParts());
            if (Next is End or '}' or '=') throw Fail("has a '[' that is never closed", opened);
            if (Next is '[' or '{') throw Fail("has a list of lists or sections, which no setting takes");
        }

        return parts;
    }

    /// <summary>
    /// Reads texts and references up to the end of a value. The spaces between them count, and those after do not.
    /// </summary>
    private List<HoconPart> ReadParts()
    {
        var parts = new List<HoconPart>();
        var unquoted = new StringBuilder();
        while (Next is not (End or '\n' or ',' or '=' or '{' or '}' or '[' or ']') && !IsAtComment)
        {
            var isQuote = Next == '"' || (unquoted.Length == 0 && OpeningQuotes.Contains(Next));
            if (!isQuote && !IsAt("${"))
            {
                unquoted.Append(Take());
                continue;
            }

            if (unquoted.Length > 0) parts.Add(new(unquoted.ToString()));
            unquoted.Clear();
            parts.Add(isQuote ? new(ReadQuoted()) : ReadReference());
        }

        var last = parts.Count == 0 ? Unquote(PastedText.Trim(unquoted.ToString())) : unquoted.ToString().TrimEnd();
        if (unquoted.Length > 0 && (last.Length > 0 || parts.Count == 0)) parts.Add(new(last));
        return parts;

        static string Unquote(string whole) => whole switch
        {
            "null" => "",
            ['\'' or '‘', .. var inner, '\'' or '’'] => inner,
            _ => whole,
        };
    }

    private HoconPart ReadReference()
    {
        TryTake("${");
        var isOptional = TryTake("?");
        var name = ReadKey();
        return TryTake("}")
            ? new HoconPart(name, IsReference: true, isOptional)
            : throw Fail("has a '${' that is never closed");
    }

    private string ReadQuoted()
    {
        const string Triple = "\"\"\"";
        var opened = line;
        var isRaw = TryTake(Triple);
        var ends = isRaw || Take() == '"' ? "\"" : TypographicEnds;
        var quoted = new StringBuilder();
        // A raw text may end in quotes of its own.
        while (isRaw ? !IsAt(Triple) || IsAt(Triple + '"') : !ends.Contains(Next))
        {
            if (Next == End) throw Fail("has a quote that is never closed, or the file is cut short", opened);
            if (Next == '\n' && !isRaw) lineOfLongQuote ??= opened;
            quoted.Append(!isRaw && TryTake("\\") ? ReadEscape() : Take());
        }

        position += isRaw ? Triple.Length : 1;
        return quoted.ToString();
    }

    private char ReadEscape()
    {
        const string Letters = "\"\\/bfnrt";
        const string Meanings = "\"\\/\b\f\n\r\t";
        var letter = Take();
        if (Letters.IndexOf(letter, StringComparison.Ordinal) is var index and >= 0) return Meanings[index];
        if (letter == 'u'
            && position + 4 <= text.Length
            && ushort.TryParse(
                text.AsSpan(position, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var unit))
        {
            position += 4;
            return (char)unit;
        }

        throw Fail(@"has a single backslash in quotes: write \\, or use / in a path");
    }

    /// <returns>Whether a comma on the present line precedes the next text.</returns>
    private bool SkipBlank(bool skipsCommas = true)
    {
        var isAfterComma = false;
        while (Next != End && (IsAtComment || PastedText.IsBlank(Next.ToString()) || (skipsCommas && Next == ',')))
        {
            if (IsAtComment) position = text.IndexOf('\n', position) is var end and >= 0 ? end : text.Length;
            else if (Take() is var skipped and (',' or '\n')) isAfterComma = skipped == ',';
        }

        return isAfterComma;
    }

    private void Add(HoconAssignment assignment)
    {
        RequireRoom(1, line);
        assignments.Add(assignment);
    }

    private void RequireRoom(int count, int at)
    {
        if (assignments.Count + count <= MaxAssignments) return;
        throw Fail($"exceeds the limit of {MaxAssignments} settings", at);
    }

    private bool IsAt(string token) => text.AsSpan(position).StartsWith(token);

    private bool TryTake(string token)
    {
        var isThere = IsAt(token);
        if (isThere) position += token.Length;
        return isThere;
    }

    private char Take()
    {
        var taken = Next;
        if (taken == '\n') line++;
        if (taken != End) position++;
        return taken;
    }

    private FormatException Fail(string cause, int? at = null)
    {
        var hint = lineOfLongQuote is { } earlier ? $" (a closing quote may be missing on line {earlier})" : "";
        return new FormatException($"line {at ?? line} {cause}{hint}");
    }
}
