using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Vivim.Protocol;

namespace Vivim.Cli.Usage;

/// <summary>
/// Finds the mistakes in a command line, also those that the parser accepts, and suggests what was meant.
/// </summary>
internal static partial class UsageErrors
{
    private const string EndOfOptions = "--";
    private const int MaxSuggestions = 3;

    /// <summary>What the runtime makes of an argument's invalid bytes.</summary>
    private const char Undecoded = '\uFFFD';

    /// <summary>
    /// An editor may have made a dash of the hyphens. A text with a space is no option, and neither is a number.
    /// </summary>
    [GeneratedRegex(
        @"^\s*(?:-{2,}(?<name>\w[\w.-]*)|-(?<name>[A-Za-z][\w-]*)|[–—−]-?(?<name>[a-z][a-z-]*))(?:=|\s*$)",
        RegexOptions.ECMAScript,
        matchTimeoutMilliseconds: 1_000)]
    private static partial Regex OptionLike { get; }

    /// <summary>Returns the one sentence to print, or null if the line is valid.</summary>
    public static string? Find(ParseResult parsed, IReadOnlyList<string> arguments)
    {
        // Help, the version and completions need no valid line.
        if (parsed.Errors.Count == 0 && parsed.Action != parsed.CommandResult.Command.Action) return null;

        var path = ListCommands(parsed.CommandResult);
        var help = $"see: {string.Join(' ', path.Skip(1).Select(command => command.Name).Prepend("vivim"))} --help";
        if (FindUnknownCommand(parsed, path) is { } wrongCommand) return $"{wrongCommand}; {help}";
        if (FindUnknownOption(parsed, path, arguments) is { } wrongOption) return $"{wrongOption}; {help}";
        if (arguments.Any(argument => argument.Contains(Undecoded, StringComparison.Ordinal)) && !WasTypedAsUtf8())
        {
            return "an argument has bytes that are not UTF-8 text: set the terminal to UTF-8, or give the text on standard input";
        }

        return parsed.Errors is [var error, ..] ? $"{error.Message.TrimEnd('.')}; {help}" : null;
    }

    /// <summary>Only the original bytes tell a replacement character that was typed from one that the runtime has made.</summary>
    private static bool WasTypedAsUtf8()
    {
        const string OwnArguments = "/proc/self/cmdline";
        if (!File.Exists(OwnArguments)) return false;
        var bytes = RegularFile.Read(OwnArguments, maxBytes: 16 << 20);
        return Utf8.IsValid(bytes) && bytes.AsSpan().IndexOf("\uFFFD"u8) >= 0;
    }

    private static List<Command> ListCommands(CommandResult last)
    {
        var path = new List<Command>();
        for (var result = last; result is not null; result = result.Parent as CommandResult) path.Insert(0, result.Command);
        return path;
    }

    private static string? FindUnknownCommand(ParseResult parsed, List<Command> path)
    {
        var group = path[^1];
        if (group.Action is not null || parsed.UnmatchedTokens is not [var word, ..] || OptionLike.IsMatch(word))
        {
            return null;
        }

        if (path.Count == 1 && word == "init") return "that command belongs to the node; see: vivim node init --help";

        var prefix = string.Concat(path.Skip(1).Select(command => $"{command.Name} "));
        var meant = Suggest(word, path).Take(MaxSuggestions).Select(line => $"'vivim {line}'").ToList();
        return $"there is no command '{prefix}{word}'{(meant.Count > 0 ? $": try {string.Join(" or ", meant)}" : "")}";
    }

    /// <summary>The word itself in a group with a similar name comes first, as with <c>key</c> and <c>keys</c>.</summary>
    private static List<string> Suggest(string word, List<Command> path)
    {
        var all = ListLines(path[0], "").ToList();
        var prefix = string.Concat(path.Skip(1).Select(command => $"{command.Name} "));
        var elsewhere = all.FindAll(line => line.EndsWith($" {word}", StringComparison.Ordinal));
        var nearLines = prefix.Length > 0 ? Spelling.FindNearest(prefix + word, all) : [];
        if (nearLines.Intersect(elsewhere).ToList() is [_, ..] inSimilarGroup) return inSimilarGroup;

        var nearNames = Spelling.FindNearest(word, path[^1].Subcommands.Select(command => command.Name));
        if (nearNames.Count > 0) return nearNames.ConvertAll(name => prefix + name);
        return nearLines.Count > 0 ? nearLines : elsewhere;
    }

    private static IEnumerable<string> ListLines(Command group, string prefix) => group.Subcommands.SelectMany(
        command => ListLines(command, $"{prefix}{command.Name} ").Prepend(prefix + command.Name));

    /// <summary>The parser takes an unknown option for a value, so a command would publish it.</summary>
    private static string? FindUnknownOption(ParseResult parsed, List<Command> path, IReadOnlyList<string> arguments)
    {
        var beforeTexts = arguments.TakeWhile(argument => argument != EndOfOptions).ToHashSet();
        var ofOptions = parsed.Tokens.Zip(parsed.Tokens.Skip(1))
            .Where(pair => pair.First.Type == TokenType.Option && !IsSwitch(pair.First.Value, path))
            .Select(pair => pair.Second)
            .ToHashSet(ReferenceEqualityComparer.Instance);
        var unknown = parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash).FirstOrDefault(token =>
            token.Type == TokenType.Argument
            && beforeTexts.Contains(token.Value)
            && OptionLike.IsMatch(token.Value)
            // An option's value may begin with one hyphen, as a key's name may.
            && (token.Value.StartsWith(EndOfOptions, StringComparison.Ordinal) || !ofOptions.Contains(token)));
        if (unknown is null || !path[^1].TreatUnmatchedTokensAsErrors) return null;

        var names = ListOptions(path).Select(option => option.Name.TrimStart('-'));
        var advice = Spelling.FindNearest(OptionLike.Match(unknown.Value).Groups["name"].Value, names) is [var meant, ..]
            ? $": try --{meant}"
            : path[^1].Arguments.Count > 0 ? ": if you mean it as text, put -- before it" : "";
        return $"there is no option {unknown.Value.Split('=')[0]}{advice}";
    }

    private static bool IsSwitch(string name, List<Command> path) =>
        ListOptions(path).Any(option => option.Name == name && option.ValueType == typeof(bool));

    private static IEnumerable<Option> ListOptions(List<Command> path) =>
        path.SelectMany(command => command.Options.Where(option => option.Recursive || command == path[^1]));
}
