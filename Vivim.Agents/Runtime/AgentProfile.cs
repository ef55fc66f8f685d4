using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.ToolServers;
using Vivim.Agents.Decisions;
using Vivim.Agents.Definitions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Runtime;

/// <summary>An agent under one revision of its definition, and the guards of its grant. Immutable.</summary>
/// <param name="tools">All of the node's tools, acting as this agent. Its capabilities grant some of them.</param>
internal sealed class AgentProfile(
    AgentDefinition definition, AgentBehavior behavior, AgentContext context, Lazy<Toolbox> tools)
{
    /// <summary>The log repeats the arguments in each entry of a decision.</summary>
    private const int MaxArgumentBytes = 8 << 10;

    /// <summary>
    /// The log, not a timer, says when a custom agent's task is due, so that a restart does not shift it.
    /// </summary>
    private static readonly TimeSpan MaxCustomSleep = TimeSpan.FromSeconds(10);

    /// <summary>How long an event waits at most before its agent looks. Looking calls no model.</summary>
    private static readonly TimeSpan MaxEventSleep = TimeSpan.FromSeconds(1);

    public string Name => definition.Name;

    public AgentDefinition Definition => definition;

    public AgentBehavior Behavior => behavior;

    public AgentContext Context => context;

    public Toolbox Tools => tools.Value;

    /// <summary>The extensions that a node must have to run it.</summary>
    public IReadOnlyList<string> Extensions { get; init; } = [];

    /// <summary>The time between two observations.</summary>
    public TimeSpan Sleep => definition switch
    {
        { WakesOn.IsEmpty: false } when definition.Interval > MaxEventSleep => MaxEventSleep,
        { IsCustom: true } when definition.Interval > MaxCustomSleep => MaxCustomSleep,
        _ => definition.Interval,
    };

    /// <summary>The behavior's capabilities, with this agent's tools and limits.</summary>
    public IReadOnlyList<AgentCapability> Capabilities { get; } =
    [
        .. behavior.Capabilities.Select(capability => new AgentCapability(capability)
        {
            Tools = { definition.Tools.Except(capability.Tools) },
            MaxTokens = definition.MaxTokens,
            Level = capability.Level != AutonomyLevel.Unspecified && capability.Level < definition.Level
                ? capability.Level
                : definition.Level,
        }),
    ];

    public AgentCapability? FindCapability(string name) =>
        Capabilities.FirstOrDefault(capability => capability.Name == name);

    /// <exception cref="CallRefusedException">TOOL_FORBIDDEN: the settings have changed since the task was made.</exception>
    public AgentCapability RequireCapability(AgentTask task) => FindCapability(task.Capability)
        ?? throw ErrorReason.ToolForbidden.Because($"the agent {Name} has no capability {task.Capability}");

    /// <summary>Creates a decision that has no state yet, or is closed because there is no permitted call.</summary>
    public Decision Draft(AgentTask task, Proposal proposal)
    {
        var decision = new Decision
        {
            Agent = Name,
            Task = task,
            Reason = PrintableText.Of(proposal.Reason.ReplaceLineEndings(" "), DecisionCore.MaxTextLength),
            Confidence = proposal.Confidence,
            DecidedBy = proposal.DecidedBy,
            Level = FindCapability(task.Capability)?.Level ?? definition.Level,
        };
        var call = proposal.Call;
        if ((proposal.Refusal ?? (call is null ? null : FindViolation(task, call))) is { } refusal)
        {
            decision.Call = call is null ? null : Sanitize(call);
            decision.MoveTo(DecisionState.Refused, refusal);
        }
        else if (call is null)
        {
            decision.State = DecisionState.NoAction;
            if (proposal.Joins != 0) decision.Target = DecisionCore.NameTarget(proposal.Joins);
        }
        else
        {
            SetCall(decision, call);
        }

        return decision;
    }

    /// <summary>Creates a decision to begin a task, which has no state yet.</summary>
    public Decision DraftPermission(AgentTask task, string reason)
    {
        var decision = Draft(task, Proposal.NoAction(reason));
        decision.State = DecisionState.Unspecified;
        decision.Call = new ToolCall { Tool = DecisionCore.BeginTask, Arguments = "{}" };
        decision.Effect = ToolEffect.None;
        decision.Target = task.Id;
        return decision;
    }

    /// <summary>Returns why the agent's model gives no answers at present, or null.</summary>
    public ModelFailure? FindModelFailure(AgentTables tables) =>
        RetryCore.FindCurrent(tables.Agents.Get(Name).ModelFailure, definition.DailyBudgetMicros, tables.NowMs);

    /// <summary>Creates the scheduled decision that undoes or compensates another. Its tool needs no grant.</summary>
    /// <exception cref="CallRefusedException">TOOL_FORBIDDEN or INVALID_ARGUMENT.</exception>
    public Decision DraftUndo(Decision original, ToolCall call, string reason, long nowMs)
    {
        var task = new AgentTask
        {
            Id = $"undo/{original.Id}",
            Capability = original.Task.Capability,
            Summary = $"Undo decision {original.Id}",
            IsPrivate = original.Task.IsPrivate && !original.IsRolledBack(),
        };
        var undo = Draft(task, Proposal.NoAction(reason));
        SetCall(undo, call);
        undo.Undoes = original.Id;
        undo.MoveTo(DecisionState.Scheduled, "", nowMs);
        return undo;
    }

    /// <summary>Returns why the grant, the tool's schema or the task forbids a call, or null.</summary>
    public string? FindViolation(AgentTask task, ToolCall call)
    {
        try
        {
            if (!RequireCapability(task).Tools.Contains(call.Tool))
                return $"the tool {Sanitize(call).Tool} is not granted for {task.Capability}";
            if (IsWithheld(call.Tool)) throw ServerToolName.RefuseUnapproved(call.Tool);
            var arguments = ParseArguments(call);
            return task.BoundArguments
                .Where(bound => arguments.TryGetProperty(bound.Key, out var given) && $"{given}" != bound.Value)
                .Select(bound => $"the task binds the argument {bound.Key} to \"{bound.Value}\"")
                .FirstOrDefault();
        }
        catch (CallRefusedException e)
        {
            return e.Message;
        }
    }

    /// <summary>Whether two calls are the same act, however they are worded. The first must be valid.</summary>
    public bool AreAlike(ToolCall first, ToolCall second) => first.Tool == second.Tool && JsonNode.DeepEquals(
        JsonNode.Parse(ReplaceComment(first, "").Arguments), JsonNode.Parse(ReplaceComment(second, "").Arguments));

    /// <summary>Sets a valid call's <see cref="Tool.CommentArgument"/>, if it has one.</summary>
    public ToolCall ReplaceComment(ToolCall call, string comment)
    {
        if (Tools.Require(call.Tool).CommentArgument is not { Length: > 0 } name) return call;
        var arguments = JsonNode.Parse(call.Arguments)!;
        arguments[name] = comment;
        return new ToolCall { Tool = call.Tool, Arguments = arguments.ToJsonString() };
    }

    /// <summary>Returns why a valid call needs a person at every level, or null.</summary>
    public string? FindApprovalReason(ToolCall call) => Tools.Names.Contains(call.Tool)
        ? Tools.Require(call.Tool).FindApprovalReason?.Invoke(ParseArguments(call))
        : null;

    /// <summary>Whether a tool is a server's, and lacks a valid approval.</summary>
    public bool IsWithheld(string tool) => ServerToolName.IsValid(tool) && !Tools.Names.Contains(tool);

    public bool IsCritical(ToolCall call) => definition.CriticalTools.Contains(call.Tool);

    /// <summary>Whether two tools contradict each other on the same target.</summary>
    public bool AreOpposed(string first, string second) =>
        Tools.Names.Contains(first) && Tools.Names.Contains(second)
        && (Tools.Require(first).Opposite == second || Tools.Require(second).Opposite == first);

    /// <summary>Runs a call that has passed the guards.</summary>
    /// <inheritdoc cref="Toolbox.Run"/>
    public Task<string> Run(ToolCall call, string key, Func<Task> permit, CancellationToken cancellation)
    {
        var request = new RunToolRequest { Tool = call.Tool, Arguments = call.Arguments };
        var job = new ToolJob { Request = request, Granted = { call.Tool }, Caller = $"the agent {Name}" };
        return Tools.Run(job, key, cancellation, permit);
    }

    private static ToolCall Sanitize(ToolCall call) => new()
    {
        Tool = PrintableText.Of(call.Tool, Tool.MaxNameLength),
        Arguments = PrintableText.Of(call.Arguments, DecisionCore.MaxTextLength),
    };

    private void SetCall(Decision decision, ToolCall call)
    {
        var tool = Tools.Require(call.Tool);

        // Whoever approves or audits the call must see the corrected arguments, which are those that run.
        decision.Call = new ToolCall(call) { Arguments = Tools.ParseArguments(call.Tool, call.Arguments).GetRawText() };
        decision.Target = GetTarget(call);
        decision.Effect = tool.Effect;
        decision.Idempotent = tool.IsIdempotent || tool.Effect == ToolEffect.None;
    }

    /// <summary>Neither the order of the arguments nor white space changes a target.</summary>
    private string GetTarget(ToolCall call)
    {
        var arguments = ParseArguments(call);
        var name = Tools.Require(call.Tool).TargetArgument;
        if (name.Length > 0 && arguments.TryGetProperty(name, out var target)) return $"{target}";
        var sorted = arguments.EnumerateObject().OrderBy(argument => argument.Name, StringComparer.Ordinal);
        return JsonSerializer.Serialize(sorted.ToDictionary(argument => argument.Name, argument => argument.Value));
    }

    private JsonElement ParseArguments(ToolCall call)
    {
        if (Encoding.UTF8.GetByteCount(call.Arguments) > MaxArgumentBytes)
            throw ErrorReason.InvalidArgument.Because($"an agent's call has at most {MaxArgumentBytes} bytes of arguments");
        try
        {
            // The parser accepts the escape of half a surrogate pair, and only later uses of that string throw.
            var arguments = JsonSerializer.SerializeToElement(Tools.ParseArguments(call.Tool, call.Arguments));
            if (arguments.ValueKind == JsonValueKind.Object) return arguments;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            throw ErrorReason.InvalidArgument.Because($"the arguments cannot be read: {e.Message}");
        }

        throw ErrorReason.InvalidArgument.Because("the arguments must be a JSON object");
    }
}
