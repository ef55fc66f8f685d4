using Vivim.Agents.Definitions;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Behaviors;

/// <summary>An agent that the operator defines. Its instructions are a recurring task.</summary>
internal sealed class CustomBehavior(AgentDefinition definition) : AgentBehavior
{
    public const string BehaviorName = "custom";

    /// <summary>Timers are coarse, and one that fires a little early must not skip the task.</summary>
    private const long TimerSlackMs = 50;

    public override string Name => BehaviorName;

    public override IReadOnlyList<AgentCapability> Capabilities { get; } =
    [
        .. definition.Capabilities.DefaultIfEmpty(definition.Name)
            .Select(name => new AgentCapability { Name = name, Description = "Do what the task's input asks." }),
    ];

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

    /// <summary>Rules understand no prose, so they propose only the calls that the task spells out.</summary>
    public override Task<IReadOnlyList<Proposal>> Decide(AgentContext agent, AgentTask task, CancellationToken cancellation)
    {
        var proposals = task.Input.Split('\n', StringSplitOptions.TrimEntries)
            .Select(ParseCall)
            .OfType<ToolCall>()
            .Select(call => new Proposal(call, "the task spells out this call", Confidence: 1))
            .DefaultIfEmpty(
                Proposal.NoAction("rules follow only lines of the form TOOL {ARGUMENTS}, and the task has none"));
        return Task.FromResult<IReadOnlyList<Proposal>>([.. proposals]);
    }

    private ToolCall? ParseCall(string line) => line.Split(' ', 2, StringSplitOptions.TrimEntries) switch
    {
        [var tool] when definition.Tools.Contains(tool) => new() { Tool = tool, Arguments = "{}" },
        [var tool, ['{', ..] arguments] => new() { Tool = tool, Arguments = arguments },
        _ => null,
    };
}
