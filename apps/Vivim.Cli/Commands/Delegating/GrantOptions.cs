using System.CommandLine;
using System.Globalization;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Delegating;

/// <summary>The terms of <c>vivim mcp grant</c>. The node supplies the defaults.</summary>
internal sealed class GrantOptions
{
    private static readonly Dictionary<string, V1.AutonomyLevel> Levels = Enum.GetValues<V1.AutonomyLevel>()
        .Where(level => level != V1.AutonomyLevel.Unspecified)
        .ToDictionary(level => level.ToWord());

    private readonly Option<string> name = new("--name")
    {
        Description = "What to call the client. Only you and your operator see it",
        HelpName = "NAME",
        Required = true,
    };

    private readonly Option<string[]> tools = new("--tool", "--tools")
    {
        Description = "Allow create_post, delete_post, create_content, follow, send_friend_request, send_message, "
            + "create_circle or manage_circle. Repeat it, or use commas",
        HelpName = "TOOL",
    };

    private readonly Option<string> level = new Option<string>("--level")
    {
        Description = "What the client does without asking you (default advisory: nothing)",
        HelpName = string.Join('|', Levels.Keys),
    }.AcceptOnlyFromAmong([.. Levels.Keys]);

    private readonly Option<uint> rate = CreateCount("--rate", "Calls a minute (default 600)");
    private readonly Option<uint> acts = CreateCount(
        "--acts-per-hour", "Calls of the allowed tools in an hour (default 60)");

    private readonly Option<long?> budget = new("--budget")
    {
        Description = "US dollars a day for the node's models, such as 0.05 (default: the most that the node allows)",
        HelpName = "USD",
        CustomParser = AiAmounts.ReadDailyBudget,
    };

    private readonly Option<TimeSpan?> lifetime = AiAmounts.Duration(
        "--for", "How long the grant lasts (default 30d, at most 366d)");

    public void AddTo(Command command)
    {
        foreach (var option in (Option[])[name, tools, level, rate, acts, budget, lifetime]) command.Add(option);

        // The node would take 0 for its default.
        command.Validators.Add(result =>
        {
            if (result.GetResult(lifetime)?.Tokens is [var given]
                && given.Value.TrimEnd('s', 'm', 'h', 'd').Trim('0').Length == 0)
            {
                result.AddError("--for is at least 1s");
            }
        });
    }

    public V1.CreateGrantRequest Read(ParseResult arguments)
    {
        const StringSplitOptions Words = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
        var request = new V1.CreateGrantRequest
        {
            Name = arguments.GetRequiredValue(name),
            Tools = { (arguments.GetValue(tools) ?? []).SelectMany(list => list.Split(',', Words)) },
            Level = Levels.GetValueOrDefault(arguments.GetValue(level) ?? ""),
            CallsPerMinute = arguments.GetValue(rate),
            ActsPerHour = arguments.GetValue(acts),
            LifetimeMs = (long)arguments.GetValue(lifetime).GetValueOrDefault().TotalMilliseconds,
        };
        if (arguments.GetValue(budget) is { } micros) request.DailyBudgetMicros = micros;
        return request;
    }

    private static Option<uint> CreateCount(string option, string description) => new(option)
    {
        Description = description,
        HelpName = "N",
        CustomParser = result =>
        {
            if (!uint.TryParse(result.Tokens[0].Value, NumberStyles.None, provider: null, out var count) || count == 0)
            {
                result.AddError($"{option} is a number from 1");
            }

            return count;
        },
    };
}
