using System.CommandLine;

namespace Vivim.Tests.Releases;

/// <summary>Compares a tree of commands with that of a release.</summary>
internal static class CommandCompatibility
{
    /// <summary>Lists the changes that would make a released command line fail to parse.</summary>
    public static IEnumerable<string> FindBreaks(Command released, Command? current, string path)
    {
        if (current is null) return [$"{path} is gone"];
        var below =
            from command in released.Subcommands
            from name in command.Aliases.Prepend(command.Name)
            let kept = current.Subcommands.FirstOrDefault(one => one.Name == name || one.Aliases.Contains(name))
            from problem in FindBreaks(command, kept, $"{path} {name}")
            select problem;
        return FindOwnBreaks(released, current).Select(problem => $"{path} {problem}").Concat(below);
    }

    private static IEnumerable<string> FindOwnBreaks(Command released, Command current)
    {
        var before = IndexOptions(released);
        var now = IndexOptions(current);
        foreach (var (name, option) in before)
        {
            if (!now.TryGetValue(name, out var kept)) yield return $"has lost {name}";
            else if (!Covers([kept.Arity], [option.Arity])) yield return $"{name} takes another number of values";
        }

        foreach (var option in current.Options.Where(option => option.Required))
        {
            if (before.GetValueOrDefault(option.Name) is not { Required: true }) yield return $"now needs {option.Name}";
        }

        if (!Covers(ListArities(current), ListArities(released))) yield return "takes another number of arguments";
    }

    private static Dictionary<string, Option> IndexOptions(Command command) => command.Options
        .SelectMany(option => option.Aliases.Prepend(option.Name), (option, name) => KeyValuePair.Create(name, option))
        .ToDictionary();

    private static ArgumentArity[] ListArities(Command command) => [.. command.Arguments.Select(one => one.Arity)];

    private static bool Covers(ArgumentArity[] current, ArgumentArity[] released) =>
        current.Sum(arity => arity.MinimumNumberOfValues) <= released.Sum(arity => arity.MinimumNumberOfValues)
        && current.Sum(arity => arity.MaximumNumberOfValues) >= released.Sum(arity => arity.MaximumNumberOfValues);
}
