using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary>Either an agent or a decision. The other is null or 0.</summary>
internal readonly record struct AgentOrDecision(string? Agent, long Decision);

/// <summary>The arguments and options that several of the agent commands take.</summary>
internal static class AgentArguments
{
    /// <summary>The most decisions or log entries that a node returns at once.</summary>
    public const int MaxPage = 100;

    public static Argument<long> CreateId() => new("ID")
    {
        Description = "The decision, as 'vivim agents list' prints it",
        CustomParser = result => ParseNumber(result, "ID"),
    };

    /// <summary>An agent's name begins with a letter, so it cannot be mistaken for an id.</summary>
    public static Argument<AgentOrDecision> CreateSubject(ArgumentArity arity) => new("NAME|ID")
    {
        Description = "An agent's name, or a decision's id",
        Arity = arity,
        CustomParser = result => result.Tokens[0].Value is [var first, ..] name && char.IsLetter(first)
            ? new AgentOrDecision(name, Decision: 0)
            : new AgentOrDecision(Agent: null, ParseNumber(result, "NAME begins with a letter, and ID")),
    };

    public static Option<string> CreateReason() =>
        new("--reason") { Description = "Why, for the decision log", HelpName = "TEXT" };

    public static Option<int> CreateLimit() => LimitOption.Of("How many to list", usual: 50, MaxPage);

    public static Option<long> CreateBefore() => new("--before")
    {
        Description = "List only those with a lower number",
        HelpName = "N",
        CustomParser = result => ParseNumber(result, "--before"),
    };

    private static long ParseNumber(ArgumentResult result, string name)
    {
        if (!long.TryParse(result.Tokens[0].Value, NumberStyles.None, provider: null, out var number) || number < 1)
        {
            result.AddError($"{name} is a number from 1");
        }

        return number;
    }
}
