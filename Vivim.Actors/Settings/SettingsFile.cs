using Akka.Configuration;
using Akka.Configuration.Hocon;
using Vivim.Protocol;

namespace Vivim.Actors.Settings;

/// <summary>Reads the section <c>vivim {}</c> of a HOCON file as a flat list of keys and values.</summary>
internal static class SettingsFile
{
    public const string Root = "vivim";

    /// <summary>The section in which the operator names subsections, and may write lists in brackets.</summary>
    public const string Agents = "agents";

    private const int MaxBytes = 1 << 20;

    /// <summary>
    /// Akka.NET's parser closes open sections at the end of the text, and stops at a surplus brace.
    /// So this key is appended to the text. It arrives at the top level only if the braces match.
    /// </summary>
    private const string End = "end-of-the-settings";

    /// <exception cref="SettingsException">The file cannot be read, is incomplete, or has settings outside the section.</exception>
    public static List<KeyValuePair<string, string>> Read(string file) => Parse(file, () => RegularFile.ReadText(file, MaxBytes));

    /// <param name="source">What messages call the text.</param>
    /// <exception cref="SettingsException">The text is incomplete, or has settings outside the section.</exception>
    public static List<KeyValuePair<string, string>> Parse(string source, string text) => Parse(source, () => text);

    private static List<KeyValuePair<string, string>> Parse(string source, Func<string> read)
    {
        try
        {
            var top = ConfigurationFactory.ParseString($"{read()}\n{End} = true\n", RefuseInclude).Root.GetObject().Items;
            if (!top.ContainsKey(End))
                throw new SettingsException($"{source} is cut short, or its braces or quotes do not match: complete the file");
            if (top.GetValueOrDefault(Root)?.GetObject() is not { } section)
                throw new SettingsException($"{source}: there is no section {Root} {{ }}");
            if (top.Keys.Except([Root, End]).FirstOrDefault() is { } stray)
                throw new SettingsException($"{source}: {stray} stands outside the section {Root} {{ }}, where the node reads nothing");
            return [.. Flatten(source, "", section)];
        }
        catch (Exception e) when (e is not SettingsException)
        {
            throw new SettingsException($"{source} cannot be read as HOCON: {e.Message.ReplaceLineEndings(" ")}");
        }

        HoconRoot RefuseInclude(string file) =>
            throw new SettingsException($"{source} includes {file}, but the node reads one file only: copy those settings into it");
    }

    private static IEnumerable<KeyValuePair<string, string>> Flatten(
        string source, string prefix, HoconObject node) => node.Items.SelectMany(item =>
        item.Value.IsObject() ? Flatten(source, $"{prefix}{item.Key}.", item.Value.GetObject())
        : item.Value.IsArray() ? [JoinList(source, prefix + item.Key, item.Value)]
        : [new KeyValuePair<string, string>(prefix + item.Key, item.Value.GetString() ?? "")]);

    private static KeyValuePair<string, string> JoinList(string source, string key, HoconValue list) =>
        key.StartsWith($"{Agents}.", StringComparison.Ordinal) && list.GetArray().All(item => item.IsString())
            ? new(key, string.Join(", ", list.GetStringList()))
            : throw new SettingsException($"{source}: {Root}.{key} is a list; allowed: one value");
}
