using System.CommandLine;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary><c>vivim agents define</c> and <c>remove</c>. The node validates the values, as it does its settings.</summary>
internal static class DefinitionCommands
{
    /// <summary>The settings of <c>agents.defaults</c>. Each is an option of the same name.</summary>
    private static readonly (string Name, string Value, string Description)[] Settings =
    [
        ("instructions", "TEXT", "What the model is told"),
        ("tools", "LIST", "The tools that it may call, separated by commas"),
        ("level", "LEVEL", "manual, advisory, assisted, autonomous or fully-autonomous"),
        ("wakes-on", "LIST", "The events that wake it, such as 'mention,message,tag:help,every 1h'"),
        ("interval", "TIME", "Without events, the pause before it follows its instructions again"),
        ("display-name", "TEXT", "The name in its profile, before the AI mark"),
        ("about", "TEXT", "The description in its profile"),
        ("model", "MODEL", "A model, auto for any provider's, or rules for none"),
        ("budget", "DOLLARS", "What it may spend in a day"),
        ("max-steps", "N", "The most steps of one task"),
        ("max-tokens", "N", "The most tokens of one step"),
        ("max-turns", "N", "The most turns of an exchange with one account"),
        ("max-acts-per-hour", "N", "Beyond this many acts in an hour, it asks"),
        ("approval-timeout", "TIME", "How long a proposal waits for an approval"),
        ("delay", "TIME", "At the level assisted, the time in which you can deny an act"),
        ("autostart", "on|off|public", "Whether it starts with the node, unless you have stopped it"),
        ("behavior", "NAME", "custom, or a built-in agent's"),
        ("capabilities", "LIST", "The kinds of task that can be assigned to it"),
        ("on-demand", "true|false", "Whether it only takes assigned tasks and votes"),
        ("critical-tools", "LIST", "The tools whose calls need a vote"),
        ("weight", "N", "Its weight in votes and conflicts"),
        ("vote-timeout", "TIME", "A vote that takes longer goes to a person"),
    ];

    public static Command Define(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = "A new or an existing agent" };
        var options = Settings.ToDictionary(
            one => one.Name,
            one => new Option<string>($"--{one.Name}") { Description = one.Description, HelpName = one.Value });
        var unset = new Option<string[]>("--unset")
        {
            Description = "Take a setting from the nodes' files again",
            HelpName = "SETTING",
        };
        unset.AcceptOnlyFromAmong([.. options.Keys]);
        var command = new Command("define", "Define an agent, or change the given settings, without a restart") { name };
        foreach (var option in options.Values.Append<Option>(unset)) command.Add(option);
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var request = new V1.DefineAgentRequest
            {
                Name = arguments.GetRequiredValue(name),
                Unset = { arguments.GetValue(unset) ?? [] },
            };
            foreach (var (setting, option) in options)
            {
                if (arguments.GetValue(option) is { } value) request.Settings[setting] = value;
            }

            var agent = await agents.DefineAgentAsync(request, cancellationToken);
            context.ShowAnswer(agent, page =>
            {
                page.Line($"{agent.Name} has the level {agent.Level.ToWord()}, and decides by {agent.DecidesBy}.");
                page.WriteWarnings(agent);
                if (agent.Running) page.Line($"It runs with this definition from now on.");
                else page.Line($"To start it: vivim agents start {agent.Name}");
            });
        });
    }

    public static Command Remove(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = "An agent that 'define' has defined or changed" };
        var command = new Command("remove", "Delete what 'define' has stored of an agent") { name };
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var agent = context.Arguments.GetRequiredValue(name);
            var removed = await agents.RemoveAgentAsync(new() { Name = agent }, cancellationToken);
            context.ShowAnswer(removed, page =>
            {
                var level = removed.Agent?.Level.ToWord();
                if (level is null) page.Line($"{agent} is stopped and removed. Its DID, posts, notes and log stay.");
                else page.Line($"{agent} follows the nodes' files again, at the level {level}.");
            });
        });
    }
}
