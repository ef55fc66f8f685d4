using System.CommandLine;
using System.CommandLine.Parsing;
using Vivim.Cli.Keys;
using Vivim.Protocol.Input;

namespace Vivim.Cli.Usage;

/// <summary>Finds the arguments that name a file, and expands their <c>~</c>. A shell does not after <c>=</c>.</summary>
internal static class PathArguments
{
    private static readonly string[] Placeholders = ["FILE", "FOLDER", "DIRECTORY", "PATH"];

    /// <summary>Returns the path, with the user's home folder for a leading <c>~</c>.</summary>
    public static string ExpandHome(string path) => Path.Exists(path)
        ? path
        : HomePath.Expand(path, Environment.GetFolderPath(Environment.SpecialFolder.UserProfile));

    /// <summary>Returns the same list if no path needs it.</summary>
    public static IReadOnlyList<string> ExpandHome(ParseResult parsed, IReadOnlyList<string> arguments)
    {
        var paths = List(parsed).Where(path => path.StartsWith('~')).ToHashSet();
        return paths.Count == 0 ? arguments : [.. arguments.Select(Expand)];

        string Expand(string argument)
        {
            var valueAt = argument.StartsWith('-') ? argument.IndexOf('=', StringComparison.Ordinal) + 1 : 0;
            return paths.Contains(argument[valueAt..]) ? argument[..valueAt] + ExpandHome(argument[valueAt..]) : argument;
        }
    }

    /// <summary>Lists the paths as they were typed.</summary>
    public static IEnumerable<string> List(ParseResult parsed) => ListPaths(parsed.RootCommandResult);

    private static IEnumerable<string> ListPaths(SymbolResult result) => result switch
    {
        CommandResult command => command.Children.SelectMany(ListPaths),
        OptionResult { Option.HelpName: "NAME|FILE" } => ListValues(result).Where(KeyStore.IsPath),
        OptionResult { Option: var option } when IsPath(option.ValueType, option.HelpName) => ListValues(result),
        ArgumentResult { Argument: var argument } when IsPath(argument.ValueType, argument.Name) => ListValues(result),
        _ => [],
    };

    private static IEnumerable<string> ListValues(SymbolResult result) => result.Tokens.Select(token => token.Value);

    private static bool IsPath(Type type, string? placeholder) =>
        (type.GetElementType() ?? type).IsAssignableTo(typeof(FileSystemInfo)) || Placeholders.Contains(placeholder);
}
