using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary><c>vivim agents decisions|approve|deny|override|log|feedback</c>: a person's say in the agents' decisions.</summary>
internal static class DecisionCommands
{
    public static Command List(CommandRunner vivim)
    {
        var name = new Argument<string?>("NAME") { Description = "Only this agent's", Arity = ArgumentArity.ZeroOrOne };
        var all = new Option<bool>("--all") { Description = "Also the decisions to do nothing" };
        var limit = AgentArguments.CreateLimit();
        var before = AgentArguments.CreateBefore();
        var command = new Command("decisions", "List the newest decisions, open and closed") { name, all, limit, before };
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var request = new V1.ListDecisionsRequest
            {
                Agent = arguments.GetValue(name) ?? "",
                SkipNoAction = !arguments.GetValue(all),
                Before = arguments.GetValue(before),
                Limit = (uint)arguments.GetValue(limit),
            };
            var listed = await agents.ListDecisionsAsync(request, cancellationToken);
            context.ShowAnswer(listed, page =>
            {
                if (listed.Decisions.Count == 0) page.Line($"No decisions.");
                foreach (var decision in listed.Decisions.Reverse()) page.WriteSummary(decision);
            });
            if (listed.Decisions.Count == request.Limit)
            {
                context.Terminal.Remark($"For older decisions, add --before {listed.Decisions[^1].Id}");
            }

            if (request.SkipNoAction) context.Terminal.Remark($"With --all you see the decisions to do nothing too.");
        });
    }

    public static Command Approve(CommandRunner vivim)
    {
        var id = AgentArguments.CreateId();
        var digest = new Option<string>("--digest")
        {
            Description = "Approve only the call with this digest, as 'vivim agents show' prints it",
            HelpName = "HEX",
        };
        var again = new Option<bool>("--again") { Description = "Repeat a call in doubt, which may have had its effect" };
        var command = new Command("approve", "Permit one run of a proposed call") { id, digest, again, OutcomeWait.Option };
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var request = new V1.ApproveDecisionRequest { Id = context.Arguments.GetValue(id) };
            var seen = await agents.GetDecisionAsync(new() { Id = request.Id }, cancellationToken);
            request.Digest = context.Arguments.GetValue(digest) ?? seen.Digest;
            request.Attempt = context.Arguments.GetValue(again) ? seen.Attempts + 1 : 0;
            var approved = await agents.ApproveDecisionAsync(request, cancellationToken);
            context.Terminal.Remark($"Approved: {DecisionOutput.Describe(approved.Call)}");
            var outcome = await AwaitOutcomeAsync(agents, context, approved, cancellationToken);
            context.ShowAnswer(outcome, page => page.WriteSummary(outcome));
            ThrowIfFailed(outcome);
        });
    }

    public static Command Deny(CommandRunner vivim)
    {
        var id = AgentArguments.CreateId();
        var reason = AgentArguments.CreateReason();
        var command = new Command("deny", "Close a decision that has not begun, or is in doubt") { id, reason };
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var denied = await agents.DenyDecisionAsync(
                new() { Id = arguments.GetValue(id), Reason = arguments.GetValue(reason) ?? "" }, cancellationToken);
            context.ShowAnswer(denied, page => page.WriteSummary(denied));
        });
    }

    public static Command Override(CommandRunner vivim)
    {
        var id = AgentArguments.CreateId();
        var reason = AgentArguments.CreateReason();
        var tool = new Option<string>("--tool") { Description = "Compensate with this tool instead", HelpName = "TOOL" };
        var json = new Option<string>("--arguments") { Description = "The tool's arguments", HelpName = "JSON" };
        var command = new Command("override", "Cancel a decision, or undo its act")
        {
            id, reason, tool, json, OutcomeWait.Option,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(json) is not null && result.GetResult(tool) is null)
            {
                result.AddError("--arguments needs --tool");
            }
        });
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var request = new V1.OverrideDecisionRequest
            {
                Id = arguments.GetValue(id),
                Reason = arguments.GetValue(reason) ?? "",
                Compensation = arguments.GetValue(tool) is { } name
                    ? new V1.ToolCall { Tool = name, Arguments = arguments.GetValue(json) ?? "{}" }
                    : null,
            };
            var decision = await agents.OverrideDecisionAsync(request, cancellationToken);
            if (decision.UndoneBy == 0)
            {
                context.Terminal.Show(new { decision = AnswerOutput.JsonOf(decision) }, page => page.WriteSummary(decision));
                return;
            }

            var undo = await agents.GetDecisionAsync(new() { Id = decision.UndoneBy }, cancellationToken);
            undo = await AwaitOutcomeAsync(agents, context, undo, cancellationToken);
            context.Terminal.Show(new { decision = AnswerOutput.JsonOf(decision), undo = AnswerOutput.JsonOf(undo) }, page =>
            {
                page.WriteSummary(decision);
                page.WriteSummary(undo);
            });
            ThrowIfFailed(undo);
        });
    }

    public static Command Log(CommandRunner vivim)
    {
        var subject = AgentArguments.CreateSubject(ArgumentArity.ZeroOrOne);
        var limit = AgentArguments.CreateLimit();
        var before = AgentArguments.CreateBefore();
        var command = new Command("log", "Show the newest entries of the decision log") { subject, limit, before };
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var (name, id) = context.Arguments.GetValue(subject);
            var request = new V1.ReadDecisionLogRequest
            {
                Agent = name ?? "",
                Decision = id,
                Before = context.Arguments.GetValue(before),
                Limit = (uint)context.Arguments.GetValue(limit),
            };
            var log = await agents.ReadDecisionLogAsync(request, cancellationToken);
            context.ShowAnswer(log, page => page.WriteLog(log.Entries));
            if (log.Entries.Count == request.Limit)
            {
                context.Terminal.Remark($"For older entries, add --before {log.Entries[^1].Sequence}");
            }
            else if (log.DeletedThrough > 0)
            {
                context.Terminal.Remark($"Entries 1 to {log.DeletedThrough} are deleted, by the setting decision-log.keep.");
            }
        });
    }

    public static Command Feedback(CommandRunner vivim)
    {
        var subject = AgentArguments.CreateSubject(ArgumentArity.ZeroOrOne);
        var rating = new Argument<string?>("RATING") { Description = "After an ID", Arity = ArgumentArity.ZeroOrOne }
            .AcceptOnlyFromAmong("good", "bad");
        var note = new Argument<string?>("NOTE") { Description = "Why", Arity = ArgumentArity.ZeroOrOne };
        var limit = AgentArguments.CreateLimit();
        var before = AgentArguments.CreateBefore();
        var command = new Command("feedback", "List people's feedback, or rate a decision")
        {
            subject, rating, note, limit, before,
        };
        command.Validators.Add(result =>
        {
            var hasId = result.GetResult(subject)?.Tokens is [{ Value: [>= '0' and <= '9', ..] }];
            var hasRating = result.GetResult(rating)?.Tokens is [_];
            if (hasId != hasRating) result.AddError("to rate a decision, give its ID and then good or bad");
        });
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var (name, id) = arguments.GetValue(subject);
            if (arguments.GetValue(rating) is { } word)
            {
                var decision = await agents.RateDecisionAsync(
                    new() { Id = id, Good = word == "good", Note = arguments.GetValue(note) ?? "" }, cancellationToken);
                context.ShowAnswer(decision, page => page.Line($"Decision {decision.Id} is rated {word}."));
                return;
            }

            var request = new V1.ListDecisionsRequest
            {
                Agent = name ?? "",
                Rated = true,
                Before = arguments.GetValue(before),
                Limit = (uint)arguments.GetValue(limit),
            };
            var rated = await agents.ListDecisionsAsync(request, cancellationToken);
            context.ShowAnswer(rated, page => page.WriteFeedback(rated.Decisions));
        });
    }

    private static Task<V1.Decision> AwaitOutcomeAsync(
        AgentOperator agents, CommandContext context, V1.Decision decision, CancellationToken cancellationToken) =>
        OutcomeWait.PollAsync(
            context,
            decision,
            IsUnderWay,
            () => agents.GetDecisionAsync(new() { Id = decision.Id }, cancellationToken),
            cancellationToken);

    private static bool IsUnderWay(V1.Decision decision) =>
        decision.State is V1.DecisionState.Scheduled or V1.DecisionState.Started;

    private static void ThrowIfFailed(V1.Decision decision)
    {
        if (decision.State == V1.DecisionState.Done || IsUnderWay(decision)) return;
        throw new CommandFailedException(
            "DECISION_NOT_DONE", $"decision {decision.Id} has not succeeded ({decision.State.ToWord()}): {decision.Note}");
    }
}
