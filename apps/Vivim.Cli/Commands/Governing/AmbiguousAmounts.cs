using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Vivim.Protocol.Genesis;

namespace Vivim.Cli.Commands.Governing;

/// <summary>
/// Finds the amounts in a command line that mean a thousand times more in some countries than in others, such as
/// <c>1,500</c> and <c>1.000</c>. An amount is whatever the help calls VIV, or the value of a parameter in tokens.
/// </summary>
internal static partial class AmbiguousAmounts
{
    /// <summary>Says of each how it is read, and how to write either meaning.</summary>
    public static IEnumerable<string> Describe(ParseResult parsed) => parsed.CommandResult.Children
        .SelectMany(result => result.Tokens.Select(token => token.Value).Where(text => IsAmount(parsed, result, text)))
        .Select(text => AmbiguousPattern().Match(text.Split('=')[^1].Trim()))
        .Where(match => match.Success)
        .Select(Describe)
        .Distinct();

    private static bool IsAmount(ParseResult parsed, SymbolResult result, string text) => result switch
    {
        OptionResult { Option.Name: "--parameter" } => IsInTokens(text.Split('=')[0]),
        ArgumentResult { Argument.Name: "VALUE" } =>
            parsed.CommandResult.Command.Name == "parameter" && IsInTokens(parsed.GetRequiredValue<string>("NAME")),
        OptionResult { Option.HelpName: { } placeholder } => placeholder.EndsWith("VIV", StringComparison.Ordinal),
        ArgumentResult { Argument.Name: var placeholder } => placeholder.EndsWith("VIV", StringComparison.Ordinal),
        _ => false,
    };

    private static bool IsInTokens(string name) => ParameterRegistry.All.Any(
        parameter => parameter.Unit == Protocol.V1.ParameterUnit.Tokens && GovernanceArguments.IsNameOf(name, parameter.Name));

    private static string Describe(Match amount)
    {
        var large = $"{amount.Groups["left"]}{amount.Groups["right"]}";
        var exact = $"{amount.Groups["left"]}.{amount.Groups["right"]}";
        var small = exact.EndsWith('0') ? exact.TrimEnd('0').TrimEnd('.') : $"{exact}0";
        return amount.Value.Contains(',')
            ? $"'{amount}' is read as {large} VIV, and not as {small} VIV"
            : $"'{amount}' is read as {small} VIV, and not as {large} VIV";
    }

    [GeneratedRegex(
        @"^(?<left>[1-9][0-9]{0,2})[.,](?<right>[0-9]{3})\s*(viv)?$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 1_000)]
    private static partial Regex AmbiguousPattern();
}
