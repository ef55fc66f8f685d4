using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Vivim.Protocol;
using Vivim.Protocol.Input;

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
    private readonly Dictionary<string, int> lines = new(StringComparer.Ordinal);

    /// <summary>The keys that were given in brackets, and that nobody has read as a list yet.</summary>
    private readonly ConcurrentDictionary<string, bool> unreadLists = new(StringComparer.Ordinal);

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
        foreach (var setting in SettingsFile.Read(referenceFile, environment))
        {
            Set(setting.Key, setting.Value, referenceFile);
        }

        foreach (var setting in partDefaults.SelectMany(text => SettingsFile.Parse(PartSource, text, environment)))
        {
            Set(setting.Key, setting.Value, PartSource);
        }

        foreach (var key in WorkerSection.InheritedKeys(values.Keys)) values.TryAdd(key, "");
        if (operatorFile is not null) ReadOperatorFile(operatorFile);
        DeclareAgents(values.Keys);
        ReadEnvironment();
        foreach (var (key, value) in commandLine) Set(key, value, "the command line");
    }

    private SettingsReader(SettingsReader original)
    {
        environment = original.environment;
        referenceFile = original.referenceFile;
        values = new(original.values, StringComparer.Ordinal);
        sources = new(original.sources, StringComparer.Ordinal);
        lines = new(original.lines, StringComparer.Ordinal);
        unreadLists = new(original.unreadLists, StringComparer.Ordinal);
    }

    /// <summary>One sentence for each path that keeps its former sense.</summary>
    public IReadOnlyList<string> Warnings => warnings;

    /// <summary>Every setting that has a value, ordered by key. A secret appears only if it is given, and without its value.</summary>
    public IEnumerable<EffectiveSetting> Effective => sources
        .Select(given => new EffectiveSetting(
            $"{Root}.{given.Key}", values[given.Key], IsOperators(given.Key) ? given.Value : null))
        .Concat(SecretKeys.Select(key => new EffectiveSetting($"{Root}.{key}", null, SourceOfSecret(key)))
            .Where(secret => secret.Source is not null))
        .OrderBy(setting => setting.Key, StringComparer.Ordinal);

    private IEnumerable<string> SecretKeys =>
        values.Keys.Where(key => key.EndsWith(SecretFile, StringComparison.Ordinal)).Select(key => key[..^SecretFile.Length]);

    /// <summary>Reads one setting from the same sources, before the parts are known that define the other keys.</summary>
    /// <returns>Empty if the operator has not given it.</returns>
    /// <exception cref="SettingsException">The file cannot be read.</exception>
    public static string Peek(
        string key,
        string? operatorFile,
        IReadOnlyDictionary<string, string> environment,
        IReadOnlyDictionary<string, string> commandLine)
    {
        var inFile = operatorFile is null ? null : SettingsFile.Read(operatorFile, environment).Find(setting => setting.Key == key);
        var value = commandLine.GetValueOrDefault(key)
            ?? (environment.ContainsKey(Variable(key)) ? ReadVariable(environment, Variable(key)) : inFile?.Value);
        return HomePath.Expand(value ?? "", FindHome(environment));
    }

    /// <summary>Returns a part's defaults, if they can be read.</summary>
    /// <exception cref="SettingsException">They are no valid HOCON.</exception>
    public static string CheckDefaults(string hocon)
    {
        SettingsFile.Parse(PartSource, hocon, new Dictionary<string, string>());
        return hocon;
    }

    /// <summary>Returns the raw value.</summary>
    /// <exception cref="SettingsException">The value is a list.</exception>
    public string Text(string key) =>
        unreadLists.ContainsKey(key) ? throw Wrong(key, values[key], "one value, not a list") : values[key];

    /// <summary>Returns a list as one text, with commas between its items.</summary>
    public string ListText(string key)
    {
        unreadLists.TryRemove(key, out _);
        return values[key];
    }

    /// <summary>Returns the items of a list, or of a comma-separated value.</summary>
    public IReadOnlyList<string> List(string key) =>
        ListText(key).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>
    /// Reads a secret from the file that <paramref name="key"/><c>-file</c> names, or from the environment, but never from HOCON.
    /// Returns an empty string if neither is set.
    /// </summary>
    public string Secret(string key)
    {
        var file = values[key + SecretFile];
        if (file.Length == 0) return ReadVariable(environment, Variable(key));
        try
        {
            return PastedText.Trim(RegularFile.ReadSecret(file));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Wrong(key + SecretFile, file, $"a file that can be read, by its owner alone ({e.Message})");
        }
    }

    /// <exception cref="SettingsException">The value is neither true nor false.</exception>
    public bool Flag(string key) => Text(key).ToLowerInvariant() switch
    {
        "true" or "on" or "yes" => true,
        "false" or "off" or "no" => false,
        _ => throw Wrong(key, values[key], "true or false"),
    };

    /// <exception cref="SettingsException">The value is none of the allowed words.</exception>
    public string OneOf(string key, params string[] allowed) =>
        Array.Find(allowed, word => word.Equals(values[key], StringComparison.OrdinalIgnoreCase))
        ?? throw Wrong(key, values[key], string.Join(", ", allowed));

    /// <exception cref="SettingsException">The value is not a whole number within the bounds.</exception>
    public long Number(string key, long min, long max) =>
        long.TryParse(Text(key), NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min
            && number <= max
            ? number
            : throw Wrong(key, values[key], $"a whole number from {min} to {max}");

    /// <exception cref="SettingsException">The value is not a size within the bounds.</exception>
    public long Bytes(string key, long min, long max) =>
        Quantity.ParseBytes(Text(key)) is { } bytes && bytes >= min && bytes <= max
            ? bytes
            : throw Wrong(
                key, values[key], $"a whole number from {min} to {max}, of bytes or with a unit, e.g. 512MiB or 2GB");

    /// <exception cref="SettingsException">The value is not a duration within the bounds.</exception>
    public TimeSpan Duration(string key, TimeSpan min, TimeSpan max) =>
        Quantity.ParseDuration(Text(key)) is { } duration && duration >= min && duration <= max
            ? duration
            : throw Wrong(
                key, values[key], $"a duration from {min.TotalMilliseconds}ms to {max.TotalSeconds}s with its unit, e.g. 500ms or 2s");

    /// <summary>Reads a list of IP addresses and networks.</summary>
    /// <exception cref="SettingsException">An item is neither.</exception>
    public IReadOnlyList<IPNetwork> Networks(string key) => [.. List(key).Select(text => ParseNetwork(key, text))];

    /// <summary>Reads US dollars a day, as millionths.</summary>
    /// <exception cref="SettingsException">The value is not such an amount.</exception>
    public long DailyBudget(string key)
    {
        const int MaxDollars = 1_000_000;
        var text = Text(key);
        var isNumber = decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var dollars);
        if (isNumber && dollars <= MaxDollars) return (long)(dollars * 1_000_000);
        throw Wrong(key, PrintableText.Of(text, 200), $"US dollars a day from 0 to {MaxDollars}, e.g. 2.50");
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

    /// <summary>Returns a copy in which some settings of <c>section.name</c> have other values, taken as they are.</summary>
    /// <param name="source">Where the values come from, for errors.</param>
    /// <exception cref="SettingsException"><c>section.defaults</c> has no such setting.</exception>
    public SettingsReader Overlay(
        string section, string name, IEnumerable<KeyValuePair<string, string>> settings, string source)
    {
        var copy = new SettingsReader(this);
        foreach (var (setting, value) in settings)
        {
            if (!values.ContainsKey($"{section}.defaults.{setting}"))
            {
                var allowed = string.Join(", ", Siblings($"{section}.defaults.any"));
                throw new SettingsException($"{source}: {PrintableText.Of(setting, 64)} is no setting; allowed: {allowed}");
            }

            var key = $"{section}.{name}.{setting}";
            copy.values[key] = value;
            copy.sources[key] = source;
            copy.lines.Remove(key);
        }

        return copy;
    }

    /// <summary>False if a worker type inherits this setting from the defaults.</summary>
    public bool IsGiven(string key) => sources.ContainsKey(key);

    /// <summary>Whether a setting's value is no default.</summary>
    public bool IsOperators(string key) =>
        sources.TryGetValue(key, out var source) && source != referenceFile && source != PartSource;

    /// <summary>Creates the exception for an invalid value.</summary>
    public SettingsException Wrong(string key, string value, string allowed) =>
        new($"{sources[key]}: {Root}.{key} = \"{value}\" is not possible; allowed: {allowed}{AtLine(lines.GetValueOrDefault(key))}");

    private static string AtLine(int line) => line > 0 ? $" (line {line})" : "";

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

    private IPNetwork ParseNetwork(string key, string text)
    {
        // IPAddress also reads "8080" as an IPv4 address.
        if (text.AsSpan().ContainsAny('.', ':') && IPAddress.TryParse(text, out var one))
        {
            return new IPNetwork(one, one.AddressFamily == AddressFamily.InterNetwork ? 32 : 128);
        }

        return IPNetwork.TryParse(text, out var network)
            ? network
            : throw Wrong(key, text, "IP addresses or networks, such as 127.0.0.1 or 10.0.0.0/8");
    }

    private string? SourceOfSecret(string key) =>
        values[key + SecretFile] is { Length: > 0 } file ? file
        : environment.ContainsKey(Variable(key)) ? SourceOfVariable(Variable(key))
        : null;

    private void ReadEnvironment()
    {
        var keys = values.Keys.DistinctBy(Variable).ToDictionary(Variable, StringComparer.Ordinal);
        var given = environment.Keys.Where(name => name.StartsWith(Variable(""), StringComparison.Ordinal));
        var secrets = SecretKeys.Select(Variable).ToHashSet();
        foreach (var variable in given.Except(ClientVariables).Order(StringComparer.Ordinal))
        {
            var value = ReadVariable(environment, variable);
            if (secrets.Contains(variable)) continue;
            Set(keys.GetValueOrDefault(variable) ?? throw Unknown(variable), value, SourceOfVariable(variable));
        }
    }

    private static string? FindHome(IReadOnlyDictionary<string, string> environment) =>
        environment.GetValueOrDefault("HOME") ?? environment.GetValueOrDefault("USERPROFILE");

    private static string ReadVariable(IReadOnlyDictionary<string, string> environment, string name)
    {
        try
        {
            return EnvironmentText.Clean(name, environment.GetValueOrDefault(name, ""));
        }
        catch (FormatException e)
        {
            throw new SettingsException(e.Message);
        }
    }

    private void ReadOperatorFile(string file)
    {
        var given = SettingsFile.Read(file, environment);
        DeclareAgents(given.Select(setting => setting.Key));
        foreach (var (key, value, line, isList) in given)
        {
            if (!values.ContainsKey(key)) throw Unknown(key, file, line);
            Set(key, value, file);
            lines[key] = line;
            if (isList && !key.StartsWith($"{SettingsFile.Agents}.", StringComparison.Ordinal)) unreadLists[key] = true;
        }
    }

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
        values[key] = ExpandHome(key, value);
        sources[key] = source;
        lines.Remove(key);
        unreadLists.TryRemove(key, out _);
    }

    /// <summary>
    /// Data written by 0.1 may lie in a folder that is named by the tilde itself. A node that has its data there must not start empty.
    /// </summary>
    private string ExpandHome(string key, string value)
    {
        var expanded = HomePath.Expand(value, FindHome(environment));
        if (expanded == value || !Path.Exists(value)) return expanded;
        warnings.Add($"{Root}.{key} names {Path.GetFullPath(value)}, because that exists: move it to {expanded}");
        return value;
    }

    private SettingsException Unknown(string key, string file, int line) =>
        new($"{file}: the key {Root}.{key} is unknown; allowed here: {string.Join(", ", Siblings(key))}{AtLine(line)}");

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
