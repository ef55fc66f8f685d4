using Vivim.Agents.Definitions;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Behaviors;

/// <summary>An agent that the operator defines. Its instructions are a recurring task.</summary>
internal class CustomBehavior(AgentDefinition definition) : AgentBehavior
{
    public const string BehaviorName = AgentDefinition.Custom;

    /// <summary>Timers are coarse, and one that fires a little early must not skip the task.</summary>
    private const long TimerSlackMs = 50;

    public override IReadOnlyList<AgentCapability> Capabilities { get; } =
    [
        .. definition.Capabilities.DefaultIfEmpty(definition.Name)
            .Select(name => new AgentCapability { Name = name, Description = "Do what the task's input asks." }),
    ];

    /// <summary>Whether its instructions are prose, which only a model can follow.</summary>
    public bool NeedsModel => definition.Instructions.Length > 0 && FollowLines(definition.Instructions)[0].Call is null;

    protected AgentDefinition Definition => definition;

    public override Task<Observation> Observe(AgentContext agent, string cursor, CancellationToken cancellation)
    {
        if (definition.Instructions.Length == 0) return Task.FromResult(new Observation([], []));
        var task = new AgentTask
        {
            Id = $"instructions/{agent.Name}",
            Capability = Capabilities[0].Name,
            Summary = "Follow the instructions",
            Input = definition.Instructions,
            RepeatAfterMs = (long)definition.Interval.TotalMilliseconds - TimerSlackMs,
        };
        return Task.FromResult(new Observation([task], []));
    }

    public override Task<AgentTask> Prepare(AgentTask task, CancellationToken cancellation) =>
        Task.FromResult(new AgentTask(task) { Summary = PrintableText.Of(task.Input.ReplaceLineEndings(" "), 100) });

    public override Task<IReadOnlyList<Proposal>> Decide(
        AgentContext agent, AgentTask task, CancellationToken cancellation) =>
        Task.FromResult(FollowLines(task.Input));

    /// <summary>Rules understand no prose, so they propose only the calls that a text spells out.</summary>
    protected IReadOnlyList<Proposal> FollowLines(string text) =>
    [
        .. text.Split('\n', StringSplitOptions.TrimEntries)
            .Select(ParseCall)
            .OfType<ToolCall>()
            .Select(call => new Proposal(call, "the task spells out this call", Confidence: 1))
            .DefaultIfEmpty(
                Proposal.NoAction("rules follow only lines of the form TOOL {ARGUMENTS}, and the task has none")),
    ];

    private ToolCall? ParseCall(string line) => line.Split(' ', 2, StringSplitOptions.TrimEntries) switch
    {
        [var tool] when definition.Tools.Contains(tool) => new() { Tool = tool, Arguments = "{}" },
        [var tool, ['{', ..] arguments] => new() { Tool = tool, Arguments = arguments },
        _ => null,
    };
}
