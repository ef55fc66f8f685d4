using System.Globalization;
using Vivim.Protocol;

namespace Vivim.Actors.Settings;

/// <summary>A setting is unknown or invalid. The message is one sentence that names the key, the file and the allowed values.</summary>
public sealed class SettingsException(string message) : Exception(message);

/// <summary>A setting's value and the place that gave it.</summary>
/// <param name="Key">The full key, which starts with <c>vivim.</c>.</param>
/// <param name="Value">Null for a secret.</param>
/// <param name="Source">Null for a default.</param>
public sealed record EffectiveSetting(string Key, string? Value, string? Source);

/// <summary>
/// Merges a node's settings in this order: hocon/vivim.conf, the operator's file, environment variables, the command line.
/// The first file and the parts' defaults define which keys exist. Any other key or VIVIM_ variable is refused.
/// </summary>
public sealed class SettingsReader
{
    private const string Root = SettingsFile.Root;
    private const string PartSource = "the defaults of a part";

    /// <summary>An unknown variable that resembles more settings than this is no misspelling.</summary>
    private const int MaxSuggestions = 3;

    /// <summary>A key with this ending names the file of a <see cref="Secret"/>.</summary>
    private const string SecretFile = "-file";

    /// <summary>The command line reads these variables, often in the same shell or container as the node.</summary>
    private static readonly string[] ClientVariables =
        ["VIVIM_NODE", "VIVIM_KEY", "VIVIM_MCP_TOKEN", "VIVIM_OPERATOR_KEY"];

    private readonly Dictionary<string, string> values = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> sources = new(StringComparer.Ordinal);
    private readonly List<string> warnings = [];
    private readonly IReadOnlyDictionary<string, string> environment;
    private readonly string referenceFile;

    /// <param name="referenceFile">hocon/vivim.conf.</param>
    /// <param name="operatorFile">The operator's settings file, or null if there is none.</param>
    /// <param name="environment">
    /// The process's variables. A setting's variable is VIVIM_ plus the key in upper case with underscores, e.g. VIVIM_GRPC_PORT.
    /// </param>
    /// <param name="commandLine">The values given on the command line, by key.</param>
    /// <param name="partDefaults">HOCON of parts whose settings are not in the reference file.</param>
    /// <exception cref="SettingsException">A file cannot be read, or a key or a variable is unknown.</exception>
    public SettingsReader(
        string referenceFile,
        string? operatorFile,
        IReadOnlyDictionary<string, string> environment,
        IReadOnlyDictionary<string, string> commandLine,
        params IEnumerable<string> partDefaults)
    {
        this.environment = environment;
        this.referenceFile = referenceFile;
        foreach (var (key, value) in SettingsFile.Read(referenceFile)) Set(key, value, referenceFile);
        foreach (var (key, value) in partDefaults.SelectMany(text => SettingsFile.Parse(PartSource, text))) Set(key, value, PartSource);
        foreach (var key in WorkerSection.InheritedKeys(values.Keys)) values.TryAdd(key, "");
        if (operatorFile is not null) ReadOperatorFile(operatorFile);
        DeclareAgents(values.Keys);
        ReadEnvironment();
        foreach (var (key, value) in commandLine) Set(key, value, "the command line");
    }

    /// <summary>One sentence for each setting that was given by a former name.</summary>
    public IReadOnlyList<string> Warnings => warnings;

    /// <summary>Every setting that has a value, ordered by key. A secret appears only if it is given, and without its value.</summary>
    public IEnumerable<EffectiveSetting> Effective => sources
        .Select(given => new EffectiveSetting(
            $"{Root}.{given.Key}", values[given.Key], given.Value == referenceFile || given.Value == PartSource ? null : given.Value))
        .Concat(SecretKeys.Select(key => new EffectiveSetting($"{Root}.{key}", null, SourceOfSecret(key)))
            .Where(secret => secret.Source is not null))
        .OrderBy(setting => setting.Key, StringComparer.Ordinal);

    private IEnumerable<string> SecretKeys =>
        values.Keys.Where(key => key.EndsWith(SecretFile, StringComparison.Ordinal)).Select(key => key[..^SecretFile.Length]);

    /// <summary>Returns the raw value.</summary>
    public string Text(string key) => values[key];

    /// <summary>Returns the items of a comma-separated value.</summary>
    public IReadOnlyList<string> List(string key) =>
        values[key].Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>
    /// Reads a secret from the file that <paramref name="key"/><c>-file</c> names, or from the environment, but never from HOCON.
    /// Returns an empty string if neither is set.
    /// </summary>
    public string Secret(string key)
    {
        var file = values[key + SecretFile];
        if (file.Length == 0) return environment.GetValueOrDefault(Variable(key), "");
        try
        {
            return RegularFile.ReadSecret(file).Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Wrong(key + SecretFile, file, $"a file that can be read, by its owner alone ({e.Message})");
        }
    }

    /// <exception cref="SettingsException">The value is neither true nor false.</exception>
    public bool Flag(string key) => values[key] switch
    {
        "true" or "on" => true,
        "false" or "off" => false,
        var other => throw Wrong(key, other, "true or false"),
    };

    /// <exception cref="SettingsException">The value is none of the allowed words.</exception>
    public string OneOf(string key, params string[] allowed) =>
        allowed.Contains(values[key]) ? values[key] : throw Wrong(key, values[key], string.Join(", ", allowed));

    /// <exception cref="SettingsException">The value is not a whole number within the bounds.</exception>
    public long Number(string key, long min, long max) =>
        long.TryParse(values[key], NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw Wrong(key, values[key], $"a whole number from {min} to {max}");

    /// <exception cref="SettingsException">The value is not a duration in ms, s, m, h or d within the bounds.</exception>
    public TimeSpan Duration(string key, TimeSpan min, TimeSpan max)
    {
        var text = values[key];
        var allowed = $"a duration from {min.TotalMilliseconds}ms to {max.TotalSeconds}s, e.g. 500ms or 2s";
        var digits = text.TrimEnd('m', 's', 'h', 'd');
        var factor = text[digits.Length..] switch
        {
            "ms" => 1,
            "s" => TimeSpan.MillisecondsPerSecond,
            "m" => TimeSpan.MillisecondsPerMinute,
            "h" => TimeSpan.MillisecondsPerHour,
            "d" => TimeSpan.MillisecondsPerDay,
            _ => 0,
        };
        if (factor == 0 || !double.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var amount))
            throw Wrong(key, text, allowed);
        var milliseconds = amount * factor;
        return milliseconds >= min.TotalMilliseconds && milliseconds <= max.TotalMilliseconds
            ? TimeSpan.FromMilliseconds(milliseconds)
            : throw Wrong(key, text, allowed);
    }

    /// <summary>Checks two settings whose values may be valid separately but conflict with each other.</summary>
    /// <param name="otherwise">What would happen, and what to change.</param>
    /// <exception cref="SettingsException">The condition does not hold. The message names both values and their sources.</exception>
    public void RequireTogether(string first, string second, bool holds, string otherwise)
    {
        if (!holds) throw new SettingsException($"{Given(first)} and {Given(second)} do not go together: {otherwise}");

        string Given(string key) => $"{Root}.{key} = \"{values[key]}\" ({sources[key]})";
    }

    /// <summary>Lists the names of a section's subsections in order, without <c>defaults</c>.</summary>
    public IEnumerable<string> ListSections(string section) => ListSections(section, values.Keys);

    /// <summary>Returns the key <c>section.name.setting</c> if it is given, or else <c>section.defaults.setting</c>.</summary>
    public string ResolveInherited(string section, string name, string setting) =>
        IsGiven($"{section}.{name}.{setting}") ? $"{section}.{name}.{setting}" : $"{section}.defaults.{setting}";

    /// <summary>False if a worker type inherits this setting from the defaults.</summary>
    internal bool IsGiven(string key) => sources.ContainsKey(key);

    /// <summary>Creates the exception for an invalid value.</summary>
    public SettingsException Wrong(string key, string value, string allowed) =>
        new($"{sources[key]}: {Root}.{key} = \"{value}\" is not possible; allowed: {allowed}");

    private static string Variable(string key) => $"{Root}.{key}".ToUpperInvariant().Replace('.', '_').Replace('-', '_');

    private static string SourceOfVariable(string variable) => $"the environment variable {variable}";

    private static IEnumerable<string> ListSections(string section, IEnumerable<string> keys) => keys
        .Where(key => key.StartsWith($"{section}.", StringComparison.Ordinal))
        .Select(key => key.Split('.')[1])
        .Except(["defaults"])
        .Order(StringComparer.Ordinal);

    /// <summary>The operator chooses the names of agents, so each name brings the keys of the defaults into being.</summary>
    private void DeclareAgents(IEnumerable<string> keys)
    {
        const string Defaults = $"{SettingsFile.Agents}.defaults.";
        var settings = values.Keys.Where(key => key.StartsWith(Defaults, StringComparison.Ordinal)).ToList();
        foreach (var name in ListSections(SettingsFile.Agents, keys).ToList())
        {
            foreach (var key in settings) values.TryAdd($"{SettingsFile.Agents}.{name}.{key[Defaults.Length..]}", "");
        }
    }

    private string? SourceOfSecret(string key) =>
        values[key + SecretFile] is { Length: > 0 } file ? file
        : environment.ContainsKey(Variable(key)) ? SourceOfVariable(Variable(key))
        : null;

    private void ReadEnvironment()
    {
        var keys = values.Keys.DistinctBy(Variable).ToDictionary(Variable, StringComparer.Ordinal);
        var given = environment.Keys.Where(name => name.StartsWith(Variable(""), StringComparison.Ordinal));
        foreach (var variable in given.Except(ClientVariables).Except(SecretKeys.Select(Variable)).Order(StringComparer.Ordinal))
        {
            var source = SourceOfVariable(variable);
            if (!keys.TryGetValue(variable, out var key))
            {
                key = FindRenamed(former => Variable(former) == variable) ?? throw Unknown(variable);
                var isOverridden = environment.ContainsKey(Variable(key));
                WarnOfRename(source, Variable(key), isOverridden);
                if (isOverridden) continue;
            }

            Set(key, environment[variable], source);
        }
    }

    private void ReadOperatorFile(string file)
    {
        var given = SettingsFile.Read(file);
        DeclareAgents(given.Select(setting => setting.Key));
        foreach (var (key, value) in given)
        {
            if (values.ContainsKey(key))
            {
                Set(key, value, file);
                continue;
            }

            var current = FindRenamed(former => former == key) ?? throw Unknown(key, file);
            var isOverridden = given.Exists(other => other.Key == current);
            WarnOfRename($"{file}: the key {Root}.{key}", $"{Root}.{current}", isOverridden);
            if (!isOverridden) Set(current, value, $"{file}, as {Root}.{key}");
        }
    }

    private string? FindRenamed(Func<string, bool> isFormerKey) =>
        values.Keys.FirstOrDefault(key => RenamedSettings.FormerKeys(key).Any(isFormerKey));

    private void WarnOfRename(string former, string current, bool isOverridden) => warnings.Add(isOverridden
        ? $"{former} is ignored, because its new name {current} is set too: remove it"
        : $"{former} is now called {current}: rename it");

    /// <summary>The message never quotes the value, because a misspelt variable may hold a secret.</summary>
    private SettingsException Unknown(string variable)
    {
        var nearest = values.Keys.Concat(SecretKeys).Select(Variable).Order(StringComparer.Ordinal)
            .GroupBy(known => known.AsSpan().CommonPrefixLength(variable)).MaxBy(group => group.Key)!;
        var advice = nearest.Count() <= MaxSuggestions ? $"unset it, or write {string.Join(" or ", nearest)}" : "unset it";
        return new($"{SourceOfVariable(variable)} names no setting: {advice}");
    }

    private void Set(string key, string value, string source)
    {
        values[key] = value;
        sources[key] = source;
    }

    private SettingsException Unknown(string key, string file) =>
        new($"{file}: the key {Root}.{key} is unknown; allowed here: {string.Join(", ", Siblings(key))}");

    private List<string> Siblings(string key)
    {
        for (var prefix = Parent(key); ; prefix = Parent(prefix))
        {
            var siblings = values.Keys.Where(k => k.StartsWith(prefix, StringComparison.Ordinal))
                .Select(k => k[prefix.Length..].Split('.')[0]).Distinct().Order(StringComparer.Ordinal).ToList();
            if (siblings.Count > 0) return siblings;
        }

        static string Parent(string path) => path.TrimEnd('.').LastIndexOf('.') is var dot and >= 0 ? path[..(dot + 1)] : "";
    }
}
