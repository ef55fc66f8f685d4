using System.CommandLine;
using System.Text.Json;
using Vivim.Cli.Commands.Overseeing;
using Vivim.Cli.Output;
using Vivim.Protocol.Identities;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Delegating;

/// <summary><c>vivim mcp log|approve|deny</c>: a person's say in what their AI clients do.</summary>
internal static class McpDecisionCommands
{
    public static Command Log(CommandRunner vivim)
    {
        var open = new Option<bool>("--open") { Description = "Only what is still waiting or running" };
        var limit = AgentArguments.CreateLimit();
        var before = AgentArguments.CreateBefore();
        var command =
            new Command("log", "Show what your clients have done, and what waits for you") { open, limit, before };
        return vivim.ManageGrants(command, async (grants, context, cancellationToken) =>
        {
            var request = new V1.ListGrantDecisionsRequest
            {
                Open = context.Arguments.GetValue(open),
                Limit = (uint)context.Arguments.GetValue(limit),
                Before = context.Arguments.GetValue(before),
            };
            var decisions = await grants.ListDecisionsAsync(request, cancellationToken);
            context.Terminal.Show(new { decisions = decisions.Select(ToJson) }, page =>
            {
                if (decisions.Count == 0) page.Line($"Nothing.");
                foreach (var decision in decisions.Reverse()) Write(page, decision);
            });
        });
    }

    public static Command Approve(CommandRunner vivim)
    {
        var id = CreateId();
        var command = new Command("approve", "Permit one act that a client has asked for") { id, OutcomeWait.Option };
        return vivim.ManageGrants(command, async (grants, context, cancellationToken) =>
        {
            var seen = await grants.GetDecisionAsync(context.Arguments.GetValue(id), cancellationToken);
            var approved = await grants.ApproveAsync(seen.Decision.Id, seen.Decision.Digest, cancellationToken);
            var outcome = await OutcomeWait.PollAsync(
                context,
                approved,
                now => now.Decision.State is V1.DecisionState.Scheduled or V1.DecisionState.Started,
                () => grants.GetDecisionAsync(seen.Decision.Id, cancellationToken),
                cancellationToken);

            // The node forgets the arguments of a closed decision.
            outcome.Arguments = seen.Arguments;
            context.Terminal.Show(ToJson(outcome), page => Write(page, outcome));
            if (outcome.Decision.State is > V1.DecisionState.Done or V1.DecisionState.InDoubt)
            {
                throw new CommandFailedException(
                    "DECISION_FAILED", $"decision {outcome.Decision.Id} is not done: {outcome.Decision.Note}");
            }
        });
    }

    public static Command Deny(CommandRunner vivim)
    {
        var id = CreateId();
        var command = new Command("deny", "Refuse an act that has not begun") { id };
        return vivim.ManageGrants(command, async (grants, context, cancellationToken) =>
        {
            var denied = await grants.DenyAsync(context.Arguments.GetValue(id), cancellationToken);
            context.Terminal.Show(ToJson(denied), page => Write(page, denied));
        });
    }

    private static Argument<long> CreateId()
    {
        var id = AgentArguments.CreateId();
        id.Description = "The decision, as 'vivim mcp log' prints it";
        return id;
    }

    private static void Write(Page page, V1.GrantDecision entry)
    {
        var decision = entry.Decision;
        var state = DecisionOutput.DescribeState(decision);
        page.Line($"Decision {decision.Id}: {entry.Grant} calls {decision.Call.Tool}: {state}");
        if (ParseIfPresent(entry.Arguments) is { ValueKind: JsonValueKind.Object } arguments)
        {
            foreach (var argument in arguments.EnumerateObject())
            {
                page.Line($"  {argument.Name}");
                page.QuoteExactly(argument.Value.ValueKind == JsonValueKind.True ? "true" : $"{argument.Value}");
            }
        }

        if (decision.Approval is { } approval) page.Line($"  approved {approval.DescribeSource()}");
        if (decision.Result.Length > 0) page.Line($"  result   {decision.Result}");
        if (decision.Note.Length > 0) page.Line($"  note     {decision.Note}");
        var isUnapproved = decision is { State: V1.DecisionState.Scheduled, Approval: null };
        if (isUnapproved || decision.State is V1.DecisionState.AwaitingApproval or V1.DecisionState.InDoubt)
        {
            page.Line($"  next     vivim mcp approve {decision.Id}, or vivim mcp deny {decision.Id}");
        }
    }

    private static object ToJson(V1.GrantDecision entry) => new
    {
        entry.Decision.Id,
        entry.Grant,
        entry.Decision.Call.Tool,
        arguments = ParseIfPresent(entry.Arguments),
        state = entry.Decision.State.ToWord(),
        result = ParseIfPresent(entry.Decision.Result),
        entry.Decision.Note,
        entry.Decision.Digest,
        entry.Decision.CreatedMs,
        entry.Decision.DueMs,
        approvedWith = entry.Decision.Approval?.GetSource(),
    };

    private static JsonElement? ParseIfPresent(string json)
    {
        try
        {
            return json.Length > 0 ? JsonElement.Parse(json) : null;
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("the node has sent a decision whose arguments or result are no JSON", e);
        }
    }
}
