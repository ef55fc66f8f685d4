using System.CommandLine;
using System.Globalization;

namespace Vivim.Cli.Commands;

/// <summary>The option <c>--limit</c> of every list.</summary>
internal static class LimitOption
{
    /// <summary>It parses the number itself, because a validator throws if it reads a value that is no number.</summary>
    public static Option<int> Of(string description, int usual, int most = int.MaxValue) => new("--limit", "-n")
    {
        Description = description,
        HelpName = "N",
        DefaultValueFactory = _ => usual,
        CustomParser = result =>
        {
            if (!int.TryParse(result.Tokens[0].Value, NumberStyles.None, provider: null, out var limit) || limit < 1 || limit > most)
                result.AddError($"--limit is a number from 1{(most == int.MaxValue ? "" : $" to {most}")}");
            return limit;
        },
    };

    /// <summary>The option that continues a list.</summary>
    public static Option<string> Page() => new("--page")
    {
        Description = "The next page, as the last one named it",
        HelpName = "TOKEN",
        DefaultValueFactory = static _ => "",
    };
}
