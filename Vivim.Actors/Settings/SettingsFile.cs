using System.Text;
using Vivim.Protocol;
using Vivim.Protocol.Input;

namespace Vivim.Actors.Settings;

/// <summary>A value of a settings file.</summary>
/// <param name="Key">Without the leading <c>vivim.</c>.</param>
/// <param name="Value">The items of a list have commas between them.</param>
internal sealed record FileSetting(string Key, string Value, int Line, bool IsList);

/// <summary>Reads the section <c>vivim {}</c> of a HOCON file as a flat list of keys and values.</summary>
internal sealed class SettingsFile
{
    public const string Root = "vivim";

    /// <summary>The section in which the operator names subsections.</summary>
    public const string Agents = "agents";

    private const int MaxBytes = 1 << 20;

    private readonly ILookup<string, HoconAssignment> assignments;
    private readonly IReadOnlyDictionary<string, string> environment;
    private readonly Dictionary<string, FileSetting?> resolved = [];
    private readonly HashSet<string> resolving = [];

    private SettingsFile(HoconParser parsed, IReadOnlyDictionary<string, string> environment)
    {
        assignments = parsed.Assignments.ToLookup(assignment => assignment.Key);
        this.environment = environment;
    }

    /// <param name="environment">Supplies each <c>${NAME}</c> that is no key of the file.</param>
    /// <exception cref="SettingsException">The file cannot be read, is incomplete, or has settings outside the section.</exception>
    public static List<FileSetting> Read(string file, IReadOnlyDictionary<string, string> environment)
    {
        try
        {
            return Parse(file, RegularFile.ReadText(file, MaxBytes), environment);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SettingsException($"{file} cannot be read as HOCON: {e.Message}");
        }
    }

    /// <param name="source">What messages call the text.</param>
    /// <exception cref="SettingsException">The text is incomplete, or has settings outside the section.</exception>
    public static List<FileSetting> Parse(string source, string text, IReadOnlyDictionary<string, string> environment)
    {
        try
        {
            var parsed = HoconParser.Parse(text);
            if (!parsed.Sections.Contains(Root) && !parsed.Assignments.Any(IsInSection))
            {
                throw new SettingsException($"{source}: there is no section {Root} {{ }}");
            }

            if (parsed.Assignments.FirstOrDefault(one => !IsInSection(one)) is { } stray)
            {
                throw new SettingsException(
                    $"{source}, line {stray.Line}: {stray.Key} stands outside the section {Root} {{ }}, where the node reads nothing");
            }

            var file = new SettingsFile(parsed, environment);
            return [.. file.assignments.Select(group => file.Resolve(group.Key)).OfType<FileSetting>()];
        }
        catch (FormatException e)
        {
            throw new SettingsException($"{source} cannot be read as HOCON: {e.Message}");
        }
    }

    private string? ReadVariable(string name) =>
        environment.TryGetValue(name, out var value) ? EnvironmentText.Clean(name, value) : null;

    private static bool IsInSection(HoconAssignment assignment) =>
        assignment.Key.StartsWith($"{Root}.", StringComparison.Ordinal);

    /// <summary>The last assignment counts, unless it is only an optional reference to nothing.</summary>
    private FileSetting? Resolve(string key)
    {
        if (resolved.TryGetValue(key, out var known) || !assignments.Contains(key)) return known;
        if (!resolving.Add(key) || resolving.Count > HoconParser.MaxReferenceDepth)
        {
            throw new FormatException($"line {assignments[key].Last().Line} has a value that refers to itself");
        }

        FileSetting? setting = null;
        foreach (var assignment in assignments[key])
        {
            if (Join(assignment, earlier: setting) is not { } value) continue;
            if (assignment.IsAppend && setting is { Value.Length: > 0 }) value = $"{setting.Value}, {value}";
            if (value.Length > MaxBytes) throw CreateTooLong(assignment);
            setting = new FileSetting(key[(Root.Length + 1)..], value, assignment.Line, assignment.IsList);
        }

        resolving.Remove(key);
        resolved[key] = setting;
        return setting;
    }

    /// <param name="earlier">The key's value so far, which a reference to the key itself means.</param>
    private string? Join(HoconAssignment assignment, FileSetting? earlier)
    {
        var value = new StringBuilder();
        foreach (var part in assignment.Parts)
        {
            var text = !part.IsReference ? part.Text
                : part.Text == assignment.Key ? earlier?.Value
                : Resolve(part.Text)?.Value ?? ReadVariable(part.Text);
            if (text is null && !part.IsOptional)
            {
                throw new FormatException(
                    $"line {assignment.Line} refers to {part.Text}, which is no setting and no variable");
            }

            if (text is null && assignment is { Parts.Count: 1, IsList: false }) return null;
            if (value.Append(text).Length > MaxBytes) throw CreateTooLong(assignment);
        }

        return assignment.IsList ? value.ToString().Trim(',', ' ') : value.ToString();
    }

    private static FormatException CreateTooLong(HoconAssignment assignment) =>
        new($"line {assignment.Line} has a value of more than {MaxBytes} characters");
}
