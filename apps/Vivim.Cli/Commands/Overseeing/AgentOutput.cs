using Vivim.Cli.Output;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary>How commands show agents to people.</summary>
internal static class AgentOutput
{
    /// <summary>A page omits a field whose value is null.</summary>
    public static string? NullIfEmpty(this string text) => text.Length > 0 ? text : null;

    public static void WriteAgents(this Page page, IReadOnlyList<V1.Agent> agents, V1.EmergencyStop stop)
    {
        page.Table(
            ["agent", "state", "level", "decides by", "waiting"],
            agents.Select(agent => (object?[])
                [agent.Name, DescribeState(agent, stop), agent.Level.ToWord(), agent.DecidesBy, agent.Waiting]));
        foreach (var agent in agents.Where(agent => agent.Running)) page.WriteWarnings(agent);
        if (stop.Stopped) page.WriteStop(stop);
        else if (!agents.Any(agent => agent.Running)) page.Line($"To start one: vivim agents start NAME");
        foreach (var agent in agents.Where(agent => agent.Running && !stop.Stopped))
        {
            var problems = agent.LastCycle?.Report.Where(line => line.StartsWith("problem: ", StringComparison.Ordinal));
            foreach (var problem in problems ?? []) page.Line($"{agent.Name} reports a {problem}");
        }
    }

    public static void WriteStop(this Page page, V1.EmergencyStop stop)
    {
        page.Line($"EMERGENCY STOP since {UtcTime.Of(stop.AtMs)}: no agent or assistant calls a tool or a model.");
        if (stop.IncludesPrograms) page.Line($"  programs are refused on the OpenAI routes");
        else page.Line($"  programs go on; to refuse them too: vivim agents stop --all --include-programs");
        if (stop.By.Length > 0) page.Line($"  by       {stop.By}");
        if (stop.Reason.Length > 0) page.Line($"  reason   {stop.Reason}");
        page.Line($"  next     vivim agents resume");
    }

    public static void WriteAgent(this Page page, V1.Agent agent, V1.EmergencyStop stop)
    {
        var cycle = agent.LastCycle;
        page.Fields(
        [
            ("agent", agent.Name),
            ("state", DescribeState(agent, stop)),
            ("did", agent.Did.NullIfEmpty()),
            ("public name", agent.PublicName.NullIfEmpty()),
            ("owner", agent.Owner.NullIfEmpty()),
            ("level", agent.Level.ToWord()),
            ("decides by", agent.DecidesBy),
            ("wakes on", string.Join(", ", agent.WakesOn).NullIfEmpty()),
            ("interval", $"{agent.IntervalMs / 1_000.0:0.###} s"),
            ("budget", $"{AiAmounts.Dollars(agent.DailyBudgetMicros)}/day"),
            ("weight", agent.Weight),
            ("instructions", agent.Instructions.NullIfEmpty()),
            ("capabilities", agent.Capabilities.Select(Describe)),
            ("set by define", agent.StoredSettings.Count == 0 ? null : agent.StoredSettings.Select(Describe).Order()),
            ("lessons", agent.Lessons.Select(Describe).DefaultIfEmpty("none")),
            ("last cycle", cycle is null ? "none yet" : $"{UtcTime.Of(cycle.AtMs)} on {cycle.Node}"),
            ("trace", cycle?.Trace),
            ("report", cycle?.Report),
            ("waiting", agent.Waiting == 0 ? null : $"{agent.Waiting}; see: vivim agents list"),
        ]);
        page.WriteWarnings(agent);
        if (stop.Stopped) page.WriteStop(stop);
    }

    /// <summary>Says what keeps an agent from working.</summary>
    public static void WriteWarnings(this Page page, V1.Agent agent)
    {
        foreach (var warning in agent.Warnings) page.Line($"WARNING: {warning}");
        page.WriteModelFailure(agent);
    }

    private static void WriteModelFailure(this Page page, V1.Agent agent)
    {
        if (agent.ModelFailure is not { } failure) return;
        var isBudget = failure.Kind == V1.ModelFailureKind.BudgetSpent;
        if (isBudget) page.Line($"WARNING: a budget is spent, so {agent.Name} asks no model until it renews.");
        else page.Line($"WARNING: the model of {agent.Name} has failed at {UtcTime.Of(failure.AtMs)}.");
        page.Line($"  cause    {failure.Cause}");
        if (isBudget) page.Line($"  next     wait, or raise that limit; the agent's own is agents.{agent.Name}.budget");
        else page.Line($"  next     vivim keys list");
    }

    private static string DescribeState(V1.Agent agent, V1.EmergencyStop stop)
    {
        if (!agent.Running) return "stopped";
        return stop.Stopped ? "paused" : "running";
    }

    private static string Describe(V1.AgentCapability capability) =>
        $"{capability.Name}: {string.Join(", ", capability.Tools.DefaultIfEmpty("no tools"))}";

    /// <summary>The instructions have a field of their own.</summary>
    private static string Describe(KeyValuePair<string, string> setting) =>
        setting.Key == "instructions" ? setting.Key : $"{setting.Key} = {setting.Value}";

    private static string Describe(V1.AgentLesson lesson) =>
        $"{lesson.Tool.NullIfEmpty() ?? "no action"} in {lesson.Capability}: "
        + $"feedback {lesson.Score:+0;-0;0}, failures in a row {lesson.Failures}";
}
